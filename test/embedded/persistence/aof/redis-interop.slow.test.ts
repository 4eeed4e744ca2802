/** tidelock and redis-server take turns writing one AOF, each continuing where the other stopped. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { findOnPath } from '../../../support/installed.ts';
import {
  oracleAvailable,
  RawConnection,
  requireOracle,
  WRITE_AOF_BEFORE_REPLY,
} from '../../../support/redis/oracle.ts';
import { fileCheckerFor, REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { until } from '../../../support/until.ts';
import { everyValue } from '../value/every-value.ts';

const LATER_MS = 32_503_680_000_000;
const LIBRARY =
  "#!lua name=lib\nredis.register_function('double', function(keys, args) return args[1] * 2 end)";
const SETTINGS = ['--appendonly', 'yes', ...WRITE_AOF_BEFORE_REPLY, '--enable-debug-command', 'yes'];

/**
 * Returns writes that cover every type, transactions, scripts, functions, databases and TTLs, using keys specific to
 * this round.
 */
function requestsOf(round: string): readonly (readonly string[])[] {
  return [
    ['FUNCTION', 'LOAD', 'REPLACE', LIBRARY],
    ...everyValue.flatMap(({ requests }, at) => [
      ['SELECT', String(at % 4)],
      ...requests.map((request) => request.map((arg) => (arg === 'k' ? `${round}:${at}` : arg))),
      ...(at % 3 === 0 ? [['PEXPIREAT', `${round}:${at}`, String(LATER_MS + at)]] : []),
    ]),
    ['SELECT', '0'],
    ['MULTI'],
    ['INCR', 'n'],
    ['SPOP', `${round}:set`],
    ['SET', `${round}:short`, 'x', 'PX', '1'],
    ['EXEC'],
    ['EVAL', "redis.call('INCR', KEYS[1]) return redis.call('RPUSH', KEYS[2], 'a', 'b')", '2', 'n', 'l'],
    ['XADD', `${round}:stream`, '*', 'f', 'v'],
    ['XGROUP', 'CREATE', `${round}:stream`, 'g', '0'],
    ['XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', `${round}:stream`, '>'],
    ['PUBLISH', 'channel', 'message'],
  ];
}

const STATE_QUERIES = [
  ['DEBUG', 'DIGEST'],
  ['FUNCTION', 'LIST', 'WITHCODE'],
  ['PEXPIRETIME', 'one:0'],
  ['XPENDING', 'one:stream', 'g'],
];

describe.skipIf(!oracleAvailable)('AOF interoperability (needs redis-server)', () => {
  it('redis-server and tidelock can take turns appending to the same AOF', async () => {
    let oracle = await requireOracle(SETTINGS);
    const { dir } = oracle;
    let theirs = await RawConnection.connect(oracle.port);
    for (const request of requestsOf('one')) await theirs.call(...request);
    await until('its end', async () => (await theirs.call('GET', 'one:short')) === '$-1\r\n');
    const before: string[] = [];
    for (const question of STATE_QUERIES) before.push(await theirs.call(...question));
    theirs.close();
    await oracle.stop({ keepsDir: true });

    const engine = await Engine.open({ dir, save: '', compat: REFERENCE_COMPAT });
    const ours = new EngineConnection(engine);
    expect(STATE_QUERIES.map((question) => ours.call(question))).toEqual(before);
    for (const request of requestsOf('two')) ours.call(request);
    ours.call(['CONFIG', 'SET', 'aof-timestamp-enabled', 'yes']);
    for (const request of requestsOf('three')) ours.call(request);
    ours.call(['DEL', 'two:short', 'three:short']);
    const after = STATE_QUERIES.map((question) => ours.call(question));
    await engine.close();
    checkWithTheirs(join(dir, 'appendonlydir'));

    oracle = await requireOracle(SETTINGS, { dir });
    theirs = await RawConnection.connect(oracle.port);
    const found: string[] = [];
    for (const question of STATE_QUERIES) found.push(await theirs.call(...question));
    expect(found).toEqual(after);
    await theirs.call('SET', 'last', 'word');
    theirs.close();
    await oracle.stop({ keepsDir: true });

    const again = await Engine.open({ dir, save: '', compat: REFERENCE_COMPAT });
    expect(again.call('GET', 'last')).toBe('word');
    await again.close();
    await oracle.stop();
  });
});

function checkWithTheirs(directory: string): void {
  const checker = findOnPath(fileCheckerFor('aof'));
  // The checker of Valkey 9.1 mistakes a base file that starts with VALKEY for commands, so it rejects even Valkey's
  // own AOFs.
  if (checker === undefined || REFERENCE_COMPAT === 'valkey-9.1') return;
  const manifest = readdirSync(directory).find((name) => name.endsWith('.manifest')) as string;
  expect(execFileSync(checker, [join(directory, manifest)], { encoding: 'utf8' })).toContain(
    'All AOF files and manifest are valid',
  );
}
