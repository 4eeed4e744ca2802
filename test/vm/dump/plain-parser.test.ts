import { expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { parsePlain } from '../../../src/vm/dump/plain-parser.ts';
import { Parser } from '../../../src/vm/fengari/parser.ts';
import { LuaError } from '../../../src/vm/index.ts';
import { hostileSources } from '../../fuzz/compile/hostile-source.ts';
import { readGuests } from '../../support/script/guest/guest-script.ts';
import { SEED } from '../../support/seed.ts';
import { readPrograms } from '../program.ts';

const FROM_OUTSIDE = { depth: 0, pay: () => undefined };
const COUNT = 3000;
const parser = new Parser();

const isPlain = (source: string): boolean => parsePlain(source, '=text', FROM_OUTSIDE) !== undefined;

/** The message of the parser that reads all texts; undefined if it accepts this one. */
function complaintOf(source: string): string | undefined {
  try {
    parser.parse(source, '=text', FROM_OUTSIDE);
    return undefined;
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    return error.message;
  }
}

it('reads the scripts of the libraries', () => {
  const scripts = readGuests().flatMap((guest) => guest.scripts);
  expect(scripts.filter(({ source }) => !isPlain(source)).map(({ name }) => name)).toEqual([]);
});

it('accepts no text that Lua refuses', () => {
  const world = new ManualWorld({ seed: Number(SEED) });
  const programs = readPrograms().map(({ source }) => source);
  const next = hostileSources(programs, (count) => Math.floor(world.random() * count));
  const accepted = Array.from({ length: COUNT }, () => next().text).filter(isPlain);
  expect(accepted.length).toBeGreaterThan(COUNT / 10);
  expect(accepted.filter((text) => complaintOf(text) !== undefined)).toEqual([]);
});
