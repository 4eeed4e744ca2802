/**
 * Exchanges whole RDB files with redis-server in both directions: all types and encodings, databases, functions and
 * TTLs.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { findOnPath } from '../../support/installed.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { fileCheckerFor, REFERENCE_COMPAT } from '../../support/redis/reference-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { everyValue } from './value/every-value.ts';

const LIBRARY =
  "#!lua name=lib\nredis.register_function('double', function(keys, args) return args[1] * 2 end)";
const LATER_MS = 32_503_680_000_000;

/** Stores every sample value under its own key, spread over several databases, some with a TTL. */
const commands: readonly (readonly string[])[] = [
  ['FUNCTION', 'LOAD', LIBRARY],
  ...everyValue.flatMap(({ requests }, at) => [
    ['SELECT', String(at % 4)],
    ...requests.map((request) => request.map((arg) => (arg === 'k' ? `key:${at}` : arg))),
    ...(at % 3 === 0 ? [['PEXPIREAT', `key:${at}`, String(LATER_MS + at)]] : []),
  ]),
  ['SELECT', '0'],
];

interface Callable {
  call(...argv: string[]): string | Promise<string>;
}

/** Returns DEBUG DIGEST, plus the state that it omits. */
async function stateOf(server: Callable): Promise<readonly string[]> {
  const state = [await server.call('DEBUG', 'DIGEST'), await server.call('FUNCTION', 'LIST', 'WITHCODE')];
  for (const [at, { title }] of everyValue.entries()) {
    const key = `key:${at}`;
    await server.call('SELECT', String(at % 4));
    const isStream = title.startsWith('stream');
    state.push(
      `${title}: ${await server.call('PEXPIRETIME', key)}${await server.call('OBJECT', 'ENCODING', key)}`,
    );
    if (isStream) state.push(await server.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'));
  }
  await server.call('SELECT', '0');
  return state;
}

function ask(connection: EngineConnection): Callable {
  return { call: (...argv) => connection.call(argv) };
}

describe.skipIf(!oracleAvailable)('RDB file interoperability (needs redis-server)', () => {
  let oracle: Oracle;
  let theirs: RawConnection;
  beforeAll(async () => {
    oracle = await requireOracle(['--enable-debug-command', 'yes']);
    theirs = await RawConnection.connect(oracle.port);
    for (const command of commands) await theirs.call(...command);
  });
  afterAll(async () => {
    theirs.close();
    await oracle.stop();
  });

  it('a file saved by redis-server loads in tidelock with the same data', async () => {
    expect(await theirs.call('SAVE')).toBe('+OK\r\n');
    const engine = await Engine.load(join(oracle.dir, 'dump.rdb'), { compat: REFERENCE_COMPAT });
    await theirs.call('DEBUG', 'RELOAD');
    expect(await stateOf(ask(new EngineConnection(engine)))).toEqual(await stateOf(theirs));
    await engine.close();
  });

  it.each([
    ['in the background', ''],
    ['by SAVE', 'SAVE'],
  ])('a file saved by tidelock %s loads in redis-server with the same data', async (_how, command) => {
    const dir = createTemporaryDirectory();
    const engine = await Engine.open({ dir, save: '', compat: REFERENCE_COMPAT });
    const ours = new EngineConnection(engine);
    for (const each of commands) ours.call(each);
    const path = join(dir, 'dump.rdb');
    if (command === '') await engine.save(path);
    else expect(ours.call([command])).toBe('+OK\r\n');
    const check = findOnPath(fileCheckerFor('rdb'));
    if (check !== undefined)
      expect(execFileSync(check, [path], { encoding: 'utf8' })).toContain('RDB looks OK');
    ours.call(['DEBUG', 'RELOAD']);
    const here = await stateOf(ask(ours));
    await engine.close();
    const reader = await requireOracle(['--enable-debug-command', 'yes'], { dir });
    const there = await RawConnection.connect(reader.port);
    expect(await stateOf(there)).toEqual(here);
    there.close();
    await reader.stop();
  });
});
