import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { luaScriptRunner } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { ScriptCounter } from '../../../src/embedded/scripting/coverage/script-counter.ts';
import type { ScriptCoverage } from '../../../src/embedded/scripting/coverage/script-coverage.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
  process.env.TIDELOCK_COVERAGE = directory;
});
afterEach(() => {
  delete process.env.TIDELOCK_COVERAGE;
});

const turn = (): Promise<unknown> => new Promise((resolve) => setImmediate(() => setImmediate(resolve)));

function written(): readonly ScriptCoverage[] {
  return readdirSync(directory).map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')));
}

it('writes the combined coverage of all engines soon after new code has run', async () => {
  const source = "if ARGV[1] == 'a' then\n  return 1\nend\nreturn 2";
  const counted = new Engine({ coverage: true });
  counted.eval(source, [], ['b']);
  await turn();
  expect(written()).toMatchObject([{ source, lines: [{ hits: 1 }, { hits: 0 }, { hits: 1 }] }]);
  new Engine().eval(source, [], ['a']);
  await turn();
  expect(written()).toMatchObject([{ source, lines: [{ hits: 2 }, { hits: 1 }, { hits: 1 }] }]);
  expect(counted.coverage[0]?.lines.map(({ hits }) => hits)).toEqual([1, 0, 1]);
});

it('writes updated hit counts before the process exits', async () => {
  const source = 'return 1 -- again';
  const engine = new Engine();
  for (let i = 0; i < 3; i++) {
    engine.eval(source);
    await turn();
  }
  await until('the counts', async () => written().some(({ lines }) => lines[0]?.hits === 3));
});

it("ScriptCounter.take('new') returns only scripts with newly covered lines, and take('all') also those run again", () => {
  const counter = new ScriptCounter();
  const engine = new Engine();
  engine.core.scripts.factory = () =>
    luaScriptRunner(engine.core, { onVmCreated: (vm) => vm.addProbe(counter) });
  const hits = (which: 'all' | 'new') =>
    counter.takeCoverage(which).map(([, { lines }]) => lines.map((line) => line.hits));
  const run = (arg: string) => engine.eval("if ARGV[1] == 'a' then\n  return 1\nend\nreturn 2", [], [arg]);
  run('b');
  expect(hits('new')).toEqual([[1, 0, 1]]);
  run('b');
  expect(hits('new')).toEqual([]);
  run('a');
  expect(hits('new')).toEqual([[3, 1, 2]]);
  run('a');
  expect(hits('new')).toEqual([]);
  expect(hits('all')).toEqual([[4, 2, 2]]);
  expect(hits('all')).toEqual([]);
});
