/** Ties each script's TypeScript module to the header of its Lua file, and checks that the Lua fragments stand alone. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readLuaWithIncludes } from '../../../../build/lua-text.ts';
import { HEADS, type ScriptDefinition } from '../../../../src/locks/redlock/message/head.ts';
import { SCHEDULE } from '../../../../src/locks/redlock/script/schedule.ts';
import { DEFINITIONS } from '../../../../src/locks/redlock/script/scripts.ts';
import { lintScript } from '../../../../src/script-tools/lint/lint.ts';
import { ROOT, readProjectFile } from '../../../support/project-files.ts';

const luaFilesIn = (directory: string) =>
  readdirSync(join(ROOT, 'lua/locks', directory)).filter((name) => name.endsWith('.lua'));

/** Returns the lists of names that a header gives for KEYS or ARGV, each after the position at which it begins. */
function readHeader(file: string, table: 'KEYS' | 'ARGV'): readonly (readonly [number, ...string[]])[] {
  const text = readProjectFile(`lua/locks/${file}.lua`).replace(/,\n-- +/g, ', ');
  const lines = [...text.matchAll(new RegExp(String.raw`^-- ${table}\[(\d+)[.\d]*\] +(.*)`, 'gm'))];
  return lines.map(([, at, lists = '']) => [
    Number(at),
    ...lists.split('; ').flatMap((list) => list.split(': ').at(-1)!.split(', ')),
  ]);
}

function layOut(firstAt: number, ...lists: readonly (readonly string[])[]) {
  let at = firstAt;
  return lists
    .filter(({ length }) => length > 0)
    .map((names) => [(at += names.length) - names.length, ...names]);
}

it('every lock script has a module of the same name', () => {
  const names = DEFINITIONS.map(({ name }) => name).toSorted();
  expect(
    luaFilesIn('')
      .map((file) => file.replace('.lua', ''))
      .toSorted(),
  ).toEqual(names);
  const modules = readdirSync(join(ROOT, 'src/locks/redlock/script')).map((file) => file.replace('.ts', ''));
  expect(modules.toSorted()).toEqual([...names, 'scripts'].toSorted());
});

it.each(['head', 'record'] as const)('the header of part/%s.lua names what head.ts sends', (head) => {
  expect(readHeader(`part/${head}`, 'KEYS')).toEqual(layOut(1, HEADS[head].keys));
  expect(readHeader(`part/${head}`, 'ARGV')).toEqual(layOut(1, HEADS[head].args));
});

describe.each<ScriptDefinition>(DEFINITIONS)(
  '$name.lua',
  ({ name, head, keys, lastKeys = [], callArgs = [], args, needsCheck }) => {
    const text = readProjectFile(`lua/locks/${name}.lua`);
    const includesRecord = text.includes('@include "part/record"');

    it('has the head that its module sends', () => {
      expect(includesRecord ? 'record' : text.includes('@include "part/head"') ? 'head' : 'none').toBe(head);
      if (text.includes("'unchecked'")) expect(needsCheck).toBe(true);
    });

    it('names the keys and arguments of its module in its header, at their positions', () => {
      const own = (table: 'KEYS' | 'ARGV') =>
        readHeader(name, table).filter(([at]) => at > 1 || head === 'none');
      expect(own('KEYS')).toEqual(layOut(HEADS[head].keys.length + 1, [...keys, ...lastKeys]));
      expect(own('ARGV')).toEqual(layOut(HEADS[head].args.length + 1, callArgs, args));
    });
  },
);

it('each script that loops over requests unpacks their arguments in the order of its module', () => {
  const found = DEFINITIONS.flatMap(({ name, args }) => {
    const names = /local (.*) = unpack\(ARGV/.exec(readProjectFile(`lua/locks/${name}.lua`))?.[1];
    return names === undefined ? [] : [[names, args.join(', ')]];
  });
  expect(found.length).toBeGreaterThanOrEqual(10);
  expect(found.filter(([lua, module]) => lua !== module)).toEqual([]);
});

it("the header of schedule.lua names each action's arguments", () => {
  const header = readProjectFile('lua/locks/schedule.lua');
  for (const [action, args] of Object.entries(SCHEDULE.argsByAction))
    expect(header).toContain(`--   \`${[action, ...args].join(' ')}\``);
});

it.each(
  ['part', 'check'].flatMap((directory) => luaFilesIn(directory).map((name) => `${directory}/${name}`)),
)('%s uses no variable of the script that includes it, and only defines functions and constants', (file) => {
  const source = readLuaWithIncludes(join(ROOT, 'lua/locks', file));
  const globals = lintScript(source, { target: 'redis7.0' }).filter(({ rule }) => /global/.test(rule));
  expect(globals.map(({ message }) => message)).toEqual([]);
  const state = readProjectFile(`lua/locks/${file}`).match(/^local (?!function |[A-Z_]+\b|\w+ = \{).*/gm);
  expect(state).toBeNull();
});
