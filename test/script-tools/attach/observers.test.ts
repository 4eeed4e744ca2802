import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type ScriptTool, TOOL_VARIABLES } from '../../../src/base/debug/script-tool.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const source = "redis.call('SET', KEYS[1], 1)\nreturn redis.call('GET', ARGV[1])";

/** Parts of the files that each tool writes for one call of `source`. */
const EXPECTED_FILES = {
  coverage: [{ source, lines: [{ hits: 1 }, { hits: 1 }] }],
  fuzz: [{ source, keys: ['a'], args: ['b'], data: [{ name: 'b' }] }],
  portable: [
    { source, uses: [{ line: 0 }, { command: 'SET' }, { command: 'GET', touched: [{ key: 'b' }] }] },
  ],
  profile: [{ source, keys: ['a'] }, [{ source, callCount: 1, lines: { '0 1 SET': {}, '0 2 GET': {} } }]],
};

function startTool(tool: ScriptTool): string {
  const directory = createTemporaryDirectory();
  vi.stubEnv(TOOL_VARIABLES[tool], directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  return directory;
}

const readFiles = (directory: string): unknown[] =>
  readdirSync(directory)
    .toSorted()
    .map((name) => JSON.parse(readFileSync(join(directory, name), 'utf8')));

it('gives a call to every tool that the process runs under, and to the coverage option', async () => {
  const tools = Object.keys(EXPECTED_FILES) as ScriptTool[];
  const directories = tools.map((tool) => [tool, startTool(tool)] as const);
  await using engine = new Engine({ coverage: true });
  engine.call('SET', 'b', 'old');
  expect(engine.eval(source, ['a'], ['b'])).toBe('old');
  expect(engine.coverage).toMatchObject(EXPECTED_FILES.coverage);
  await expect
    .poll(() => Object.fromEntries(directories.map(([tool, directory]) => [tool, readFiles(directory)])))
    .toMatchObject(EXPECTED_FILES);
});

it.each(Object.keys(TOOL_VARIABLES) as ScriptTool[])(
  'keeps the restrictions of like under %s',
  async (tool) => {
    startTool(tool);
    await using engine = new Engine({ like: 'dragonfly' });
    expect(engine.eval(source, ['a'], ['a'])).toBe('1');
    expect(() => engine.eval(source, ['a'], ['b'])).toThrow('undeclared key');
  },
);
