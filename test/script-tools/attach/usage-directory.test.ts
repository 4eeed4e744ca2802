import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
  process.env.TIDELOCK_PORTABLE = directory;
});
afterEach(() => {
  delete process.env.TIDELOCK_PORTABLE;
});

it('writes which commands and keys each script used, from all engines, to the directory in the next event loop turn', async () => {
  const source = "return redis.call('GET', ARGV[1])";
  for (const key of ['a', 'b']) new Engine().eval(source, ['a'], [key]);
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  const written = readdirSync(directory).map((name) =>
    JSON.parse(readFileSync(join(directory, name), 'utf8')),
  );
  expect(written).toMatchObject([{ source, uses: [{ line: 0 }, { line: 1 }, { touched: [{ key: 'b' }] }] }]);
});
