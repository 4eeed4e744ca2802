import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { Lexer } from '../../../src/vm/code/lexer.ts';
import type { Proto } from '../../../src/vm/code/proto.ts';
import { compileFunctions } from '../../../src/vm/dump/statement-reader.ts';
import { applyPatch, fengariPath } from '../../../src/vm/fengari/link.ts';
import { parse } from '../../../src/vm/fengari/parser.ts';
import { PATCHES_BY_FILE } from '../../../src/vm/fengari/patches.ts';
import { readThirdPartyPackages } from '../../support/script/third-party/package-scripts.ts';

const readJson = (path: string | URL) => JSON.parse(readFileSync(path, 'utf8'));

it("the engine parses an ordinary script with the fengari package's Lua compiler", () => {
  const stacks: string[] = [];
  const { read } = Lexer.prototype;
  const { stackTraceLimit } = Error;
  const spy = vi.spyOn(Lexer.prototype, 'read').mockImplementation(function (this: Lexer) {
    Error.stackTraceLimit = Number.POSITIVE_INFINITY;
    stacks.push(String(new Error().stack));
    Error.stackTraceLimit = stackTraceLimit;
    return read.call(this);
  });
  onTestFinished(() => spy.mockRestore());

  expect(new Engine().eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", ['visits'], [2])).toBe(2);

  expect(stacks.length).toBeGreaterThan(10);
  expect(stacks.filter((stack) => !/luaY_parser.* \(fengari\/src\/lparser\.js/.test(stack))).toEqual([]);
});

it('pins the installed version of fengari exactly', () => {
  const { devDependencies } = readJson(new URL('../../../package.json', import.meta.url));
  expect(devDependencies.fengari).toBe(readJson(fengariPath('../package.json')).version);
});

it.each(
  Object.entries(PATCHES_BY_FILE).flatMap(([file, patches]) => patches.map((patch) => ({ file, ...patch }))),
)("the patch to fengari's $file still applies: $why", ({ file, ...patch }) => {
  const source = readFileSync(fengariPath(file), 'utf8');
  expect(applyPatch(source, patch)).not.toBe(source);
});

it.each([
  ['is missing', { find: 'c' }],
  ['occurs twice', { find: 'a' }],
  ['should be replaced everywhere but is missing', { find: 'c', replacesAll: true as const }],
  ['has no end marker', { find: 'b', findEnd: 'c' }],
])('applyPatch throws if the text to replace %s', (_, target) => {
  expect(() => applyPatch('a b a', { reason: 'a reason', replace: '', ...target })).toThrow(
    'This patch no longer applies to fengari: a reason.',
  );
});

// The compiler behind string.dump is the reference, because its own test compares it with lua5.1 byte for byte.
it('produces the same line numbers and locals as Lua 5.1 for third-party library scripts', () => {
  const flatten = (proto: Proto): Proto[] => [proto, ...proto.children.flatMap(flatten)];
  const outline = ({ lines, locals }: { lines: Iterable<number>; locals: readonly { name: string }[] }) => ({
    lines: [...lines].filter((line, pc, all) => line !== all[pc - 1]),
    locals: locals.map(({ name }) => name),
  });
  const scripts = readThirdPartyPackages().flatMap((guest) => guest.scripts);
  expect(scripts.length).toBeGreaterThan(100);
  for (const { name, source } of scripts) {
    const expected = compileFunctions(new Lexer(source, () => undefined)).map(outline);
    expect(flatten(parse(source, '=script')).map(outline), name).toEqual(expected);
  }
});
