import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { fuzz } from '../../../src/cli/fuzz/fuzz.ts';
import { useBuiltGuard } from '../../support/cli/built-guard.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

useBuiltGuard();

const root = createTemporaryDirectory();

/** Fuzzes a script that only uses a second key if its first is missing. */
async function fuzzWith(otherKeys: number, seconds: number) {
  const script = "if not redis.call('GET', KEYS[1]) then redis.call('INCR', 'misses') end return 1";
  const pairs = Array.from({ length: otherKeys + 1 }, (_, i) => `k${i} 1`).join(' ');
  const commands = `MSET ${pairs}\r\nEVAL "${script}" 1 k0\r\nQUIT\r\n`;
  const client = `const { port, hostname } = new URL(process.env.REDIS_URL);
    require('node:net').connect(port, hostname).resume().write(process.argv[1]);`;
  const output = join(root, 'report.json');
  await fuzz([process.execPath, '-e', client, commands], {
    root,
    output,
    seconds,
    seed: 1,
    format: 'json',
  } as Parameters<typeof fuzz>[1]);
  const code = process.exitCode ?? 0;
  process.exitCode = undefined;
  return { code, ...JSON.parse(readFileSync(output, 'utf8')) };
}

it("skips and reports a fuzzed call that uses a key whose data wasn't recorded", async () => {
  const small = await fuzzWith(1, 1000);
  expect(small).toMatchObject({ code: 0, skipped: [] });
  expect(await fuzzWith(201, 1000)).toMatchObject({
    replays: small.replays - 1,
    skipped: [expect.stringContaining('Skipped 1 replay that used an unrecorded key')],
  });
});

it("exits with code 2 if the fuzzer couldn't replay any script call", async () => {
  expect(await fuzzWith(1, 0)).toMatchObject({ code: 2, calls: 1, replays: 0 });
});
