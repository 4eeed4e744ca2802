/**
 * Checks the predictions for clusters against a real redis-server cluster. The scripts name keys in every possible way,
 * each with several names, because a key's node depends on its name.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { findWithWorstVerdict, predictResponse } from '../../../src/embedded/portable/predict-response.ts';
import { findTarget } from '../../../src/embedded/portable/target/target.ts';
import type { Target, Verdict } from '../../../src/embedded/portable/target/target-types.ts';
import { observeUsage } from '../../../src/script-tools/portable/usage-observer.ts';
import { UsageRecorder } from '../../../src/script-tools/portable/usage-recorder.ts';
import { RawConnection } from '../../support/redis/oracle.ts';
import { clusterAvailable, type RedisCluster, startCluster } from '../../support/redis/redis-cluster.ts';

/** `%` is replaced by the number of the name. */
const KEYS = [[], ['a%'], ['{a%}1'], ['{a%}1', '{a%}2'], ['a%', 'b%']];
const SHEBANGS = ['', '#!lua\n', '#!lua flags=allow-cross-slot-keys\n'];
const BODIES = [
  "return redis.call('GET', KEYS[1] or ARGV[1])",
  "return redis.call('GET', (KEYS[1] or ARGV[1]) .. 'x')",
  "return redis.call('GET', ARGV[1])",
  "return redis.call('MGET', KEYS[1] or ARGV[1], ARGV[1])",
  "return redis.call('RENAMENX', KEYS[1] or ARGV[1], KEYS[2] or ARGV[2])",
  "return redis.call('SORT', KEYS[1] or ARGV[1], 'BY', 'w_*')",
  "return redis.call('SORT', KEYS[1] or ARGV[1], 'BY', 'nosort')",
  "return redis.call('COPY', KEYS[1] or ARGV[1], KEYS[1] or ARGV[1], 'DB', 1)",
  "return redis.call('MOVE', KEYS[1] or ARGV[1], 1)",
  "return redis.call('SELECT', 1)",
  "return redis.call('SELECT', 0)",
  "return redis.call('SPUBLISH', ARGV[1], 'x')",
  "return redis.call('PUBLISH', ARGV[1], 'x')",
  "return #redis.call('KEYS', '*') + redis.call('DBSIZE')",
  'return 1',
];
const ARGS = ['c%', 'd%'];
const NAMES = 12;

interface Call {
  readonly source: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

const numbered = (names: readonly string[], n: number): readonly string[] =>
  names.map((name) => name.replace('%', String(n)));

const cluster = findTarget('cluster') as Target;

function verdictOf(calls: readonly Call[]): Verdict {
  const engine = new Engine();
  const recorder = new UsageRecorder();
  setScriptObserver(engine.core, observeUsage(engine.core, recorder));
  // Ordinary command errors, such as a missing key, are irrelevant here.
  for (const { source, keys, args } of calls)
    engine.eval(source.replace('return redis.call', 'redis.pcall'), keys, args);
  const recorded = recorder
    .takeUpdatedScripts()
    .flatMap(([, { uses, flags }]) => uses.map((use) => ({ ...use, flags })));
  return findWithWorstVerdict(recorded.map((use) => predictResponse(cluster, use)))?.verdict ?? 'ok';
}

describe.skipIf(!clusterAvailable)('a real redis-server cluster', () => {
  let real: RedisCluster;
  const connections = new Map<number, RawConnection>();
  beforeAll(async () => {
    real = await startCluster();
    for (const { port } of real.servers) connections.set(port, await RawConnection.connect(port));
  }, 60_000);
  afterAll(async () => {
    for (const connection of connections.values()) connection.close();
    await real?.stop();
  });

  /** Returns whether the call fails, for each master that a client may send it to. */
  async function failures({ source, keys, args }: Call): Promise<readonly boolean[]> {
    const outcomes: boolean[] = [];
    for (const slot of [0, 8000, 16_000]) {
      let { port } = await real.masterOf(slot);
      let reply = '';
      for (let tries = 0; tries < 2; tries++) {
        reply = (await connections.get(port)?.call('EVAL', source, `${keys.length}`, ...keys, ...args)) ?? '';
        const moved = /^-MOVED \d+ \S*:(\d+)/.exec(reply)?.[1];
        if (moved === undefined) break;
        port = Number(moved);
      }
      outcomes.push(reply.startsWith('-') && !reply.includes('no such key'));
    }
    return outcomes;
  }

  it.each(SHEBANGS.flatMap((head) => BODIES.map((body) => [head + body])))(
    'accepts or rejects the script as predicted: %s',
    async (source) => {
      for (const names of KEYS) {
        const calls = Array.from({ length: NAMES }, (_, n) => ({
          source,
          keys: numbered(names, n),
          // Names that differ in the same way would always hash to slots that differ in the same way.
          args: numbered(ARGS, 7 * n + 3),
        }));
        const verdict = verdictOf(calls);
        const failed = (await Promise.all(calls.map(failures))).flat();
        const seen = failed.every(Boolean) ? 'fails' : failed.some(Boolean) ? 'some-nodes' : 'ok';
        const said = verdict === 'differs' ? 'ok' : verdict;
        if (said !== 'unknown') expect(`${names}: ${said}`).toBe(`${names}: ${seen}`);
      }
    },
  );
});
