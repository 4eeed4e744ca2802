import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { fromText } from '../../../src/base/bytes.ts';
import { createRequestHandler, type PlayOptions } from '../../../src/cli/play/play.ts';
import { guessSampleInput } from '../../../src/cli/play/sample-input.ts';
import type { Project } from '../../../src/script-tools/playground/protocol.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';
import { withSlashes } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let directory: string;
const pathOf = (name: string): string => withSlashes(join(directory, name));
beforeAll(() => {
  directory = createTemporaryDirectory();
  writeFileSync(pathOf('take.lua'), 'return 1');
  writeFileSync(
    pathOf('library.lua'),
    "#!lua name=lib\nredis.register_function('f', function() return 1 end)",
  );
  writeFileSync(pathOf('limit.ts'), "const TAKE = `return redis.call('GET', KEYS[1])`;");
});

/** Returns the project that the page receives for these command-line arguments. */
async function projectFor(args: readonly string[], options: Partial<PlayOptions> = {}): Promise<Project> {
  const answer = await createRequestHandler(args, options);
  const asked = {
    path: 'project',
    query: new URLSearchParams(),
    method: 'GET',
    headers: {},
    text: async () => '',
  };
  return JSON.parse(`${(await answer?.(asked))?.body}`) as Project;
}

describe('tidelock play', () => {
  it('serves an empty playground without arguments', async () => {
    expect(await createRequestHandler([], {})).toBeUndefined();
  });

  it('opens a script with its keys and arguments, a library function, or a script embedded in source code', async () => {
    expect(await projectFor([pathOf('take.lua'), 'key', ',', 'a b', '1'])).toEqual({
      id: expect.any(String),
      root: pathToFileURL('./').href,
      files: [pathOf('take.lua')],
      input: { functionName: '', keys: 'key', args: '"a b" 1' },
    });
    expect(await projectFor([pathOf('library.lua'), 'f', 'key'])).toMatchObject({
      input: { functionName: 'f', keys: 'key' },
    });
    expect(await projectFor([pathOf('limit.ts:TAKE')])).toMatchObject({
      files: [],
      input: { script: "return redis.call('GET', KEYS[1])" },
    });
  });

  it.each([
    [
      "local item, count = KEYS[1], ARGV[1] return redis.call('DECRBY', item, count)",
      { keys: 'item', args: '10', data: '' },
    ],
    ["local stock = KEYS[1] return redis.call('GET', stock) + 1", { keys: 'stock', data: 'SET stock 10' }],
    ['return {ARGV[1] + 1, cjson.decode(ARGV[2]).id}', { keys: '', args: '10 {}' }],
    [
      "#!lua name=a\nredis.register_function('f', function(keys) return redis.call('INCR', keys[1]) end)",
      { functionName: 'f', keys: 'key' },
    ],
  ])('generates working sample keys and arguments for %s', (script, input) => {
    expect(guessSampleInput(fromText(script), false)).toMatchObject(input);
  });

  it('opens a script with a generated sample call if no keys or arguments are given', async () => {
    expect((await projectFor([pathOf('limit.ts:TAKE')])).input).toMatchObject({ keys: 'key' });
  });

  it('passes the keys created by --before to the playground, with their types and TTLs', async () => {
    const before = ['SET a "\\x00\\xff" PX 5000', 'ZADD z 1.5 m'];
    const { files, dataset } = await projectFor([directory], { before });
    expect(files).toHaveLength(2);
    const workbench = new ScriptWorkbench();
    if (dataset !== undefined) workbench.loadDataset(dataset);
    const script =
      "return {redis.call('GET', 'a'), redis.call('PTTL', 'a'), redis.call('ZRANGE', 'z', 0, -1)}";
    const input = { script, functionName: '', keys: '', args: '', data: '', server: '', nowMs: 1e12 };
    const { reply } = await workbench.run(input, async () => true);
    expect(reply).toBe('1) "\\x00\\xff"\n2) (integer) 5000\n3) 1) "m"');
  });

  it.each([
    ['a directory followed by keys', ['.', 'key'], {}, /is a directory: to pass keys and arguments/],
    ['a missing script', ['none.lua'], {}, /no such file/],
    ['a command together with --data', ['npm', 'test'], { data: 'dump.rdb' }, /has its own data/],
  ])('fails with an explanatory error when given %s', async (_title, args, options, message) => {
    await expect(createRequestHandler(args, options)).rejects.toThrow(message);
  });
});
