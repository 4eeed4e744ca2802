/** Tests the `config` option, which passes server settings to an in-process engine. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

it('the config option applies server settings, and forks inherit them', () => {
  const engine = new Engine({
    config: { maxmemory: '100mb', 'maxmemory-policy': 'allkeys-lru', timeout: 5, 'latency-tracking': false },
  });
  const expected = {
    maxmemory: '104857600',
    'maxmemory-policy': 'allkeys-lru',
    timeout: '5',
    'latency-tracking': 'no',
  };
  for (const each of [engine, engine.fork()])
    expect(each.call('CONFIG', 'GET', ...Object.keys(expected))).toEqual(expected);
  expect(() => new Engine({ config: { maxmemory: 1 } }).call('SET', 'a', 1)).toThrow('OOM');
});

it('Engine.open accepts the config option', async () => {
  const dir = createTemporaryDirectory();
  const engine = await Engine.open({ dir, appendonly: true, config: { appendfsync: 'always' } });
  expect(engine.call('CONFIG', 'GET', 'appendfsync')).toEqual({ appendfsync: 'always' });
  await engine.close();
});

it.each([
  [{ config: { maxmemmory: 1 } }, "config has no setting 'maxmemmory': did you mean 'maxmemory'?"],
  [{ config: { maxmemory: 'lots' } }, "maxmemory 'lots': argument must be a memory value"],
  [{ config: { port: 6379 } }, "config cannot set 'port': pass it to engine.listen()"],
  [{ config: { appendonly: true } }, "config cannot set 'appendonly': pass it to Engine.open()"],
  [
    { maxmemoryPolicy: 'allkeys-lru' },
    "Engine has no option 'maxmemoryPolicy': it is a server setting, so pass it as config: { 'maxmemory-policy': … }",
  ],
  [
    { appendonly: true },
    "Engine has no option 'appendonly': to persist data to disk, use Engine.open({ dir })",
  ],
])('the constructor rejects the options %j', (options, expected) => {
  expect(() => new Engine(options as object)).toThrow(new TypeError(expected));
});

it.each([
  [undefined, 'Engine.open takes an object: Engine.open({ dir: "data" })'],
  ['files', 'Engine.open takes an object: Engine.open({ dir: "files" })'],
  [{ dir: '' }, "dir must be the path of a directory, got the string ''"],
  [{ dir: 'x', appendOnly: true }, "Engine.open has no option 'appendOnly': did you mean 'appendonly'?"],
  [
    { dir: 'x', appendfsync: 'always' },
    "Engine.open has no option 'appendfsync': it is a server setting, so pass it as config: { 'appendfsync': … }",
  ],
  [{ dir: 'x', appendonly: 'no' }, "appendonly must be true or false, got the string 'no'"],
  [
    { dir: 'x', save: false },
    "save must be '' or pairs of seconds and changes, such as '3600 1 300 100', got false",
  ],
  [
    { dir: 'x', dbfilename: 'a/b.rdb' },
    "dbfilename must be a file name without a path, got the string 'a/b.rdb'",
  ],
])('Engine.open rejects the options %j', async (options, expected) => {
  await expect(Engine.open(options as never)).rejects.toThrow(new TypeError(expected));
});
