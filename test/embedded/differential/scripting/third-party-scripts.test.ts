/**
 * Tests the scripts of third-party packages. All of them compile, they fail as on redis-server when given nonsense
 * arguments, and each package's real traffic produces the same replies and keys.
 */
import { isDeepStrictEqual } from 'node:util';
import { pack } from 'msgpackr';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import {
  alignTtls,
  keyspaceOf,
  maskTimestamps,
  type SendCommand,
} from '../../../support/script/third-party/keyspace.ts';
import { readThirdPartyPackages } from '../../../support/script/third-party/package-scripts.ts';
import { recordCommands } from '../../../support/script/third-party/trace.ts';
import { WORKLOADS } from '../../../support/script/third-party/workloads.ts';

const packages = readThirdPartyPackages();

/** The minimum number of scripts in each package, so that we notice if a new version hides them from the extraction. */
const COUNTS: Readonly<Record<string, number>> = {
  bullmq: 60,
  bull: 26,
  'bee-queue': 5,
  redlock4: 3,
  redlock: 3,
  'redis-semaphore': 7,
  'rate-limiter-flexible': 1,
};

it.each(packages)('$packageName: every script compiles', ({ packageName, scripts }) => {
  expect(scripts.length).toBeGreaterThanOrEqual(COUNTS[packageName]!);
  const engine = new Engine({ compat: REFERENCE_COMPAT });
  for (const { source } of scripts) expect(engine.call('SCRIPT', 'LOAD', source)).toMatch(/^[0-9a-f]{40}$/);
});

const packed = (value: unknown): string => pack(value).latin1Slice();

/** Nonsense arguments, from least to most plausible. */
const ARGUMENTS: readonly (readonly string[])[] = [
  [],
  Array.from({ length: 16 }, (_, i) => String(100_000 + i)),
  Array.from({ length: 16 }, () => packed([1, 'two', { three: 3 }])),
  [
    packed(['p:', 'id', 'name', 1, null, null, null, null, null]),
    '{"n":1}',
    packed({ attempts: 2, delay: 5 }),
  ],
];
const KEY_COUNT = 14;
const KEYS = Array.from({ length: KEY_COUNT }, (_, i) => `k${i + 1}`);

describe.skipIf(!oracleAvailable)(
  'third-party scripts behave as on redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    let theirs: SendCommand;
    let connection: RawConnection;

    beforeAll(async () => {
      oracle = await requireOracle();
      connection = await RawConnection.connect(oracle.port);
      theirs = (...argv) => connection.call(...argv);
    });
    afterAll(async () => {
      connection.close();
      await oracle.stop();
    });

    async function resetOracle(): Promise<void> {
      await theirs('FLUSHALL');
      await theirs('SCRIPT', 'FLUSH');
    }

    async function sameOnBoth(requests: readonly (readonly string[])[]): Promise<void> {
      const session = new EngineConnection(new Engine({ compat: REFERENCE_COMPAT }));
      const ours: SendCommand = (...argv) => session.callAndAwaitReply(argv);
      await resetOracle();
      const startMs = Date.now();
      for (const argv of requests) {
        const actual = maskTimestamps(await ours(...argv));
        const expected = maskTimestamps(await theirs(...argv));
        expect(alignTtls(actual, expected, Date.now() - startMs), `${argv.join(' ').slice(0, 2000)}`).toBe(
          expected,
        );
      }
      const keyspace = await keyspaceOf(ours);
      // Redis 7.0 reads the clock twice in `PEXPIRE key 1`, and deletes the key at once if the clock ticks in between.
      // BullMQ's relayPublish runs that command, so the oracle gets a second run. The engine's result stays as it is.
      if (!isDeepStrictEqual(keyspace, await keyspaceOf(theirs))) {
        await resetOracle();
        for (const argv of requests) await theirs(...argv);
      }
      expect(keyspace).toEqual(await keyspaceOf(theirs));
    }

    it.each(
      quickSample(
        packages.flatMap(({ scripts }) => scripts),
        15,
      ),
    )(
      'the script $name returns the same replies on both servers when called with meaningless arguments',
      async ({ source }) => {
        const calls = ARGUMENTS.map((args) => ['EVAL', source, String(KEY_COUNT), ...KEYS, ...args]);
        await sameOnBoth(calls);
      },
    );

    it.each(quickSample(Object.keys(WORKLOADS), 1))(
      'the recorded traffic of %s produces the same replies and keys',
      async (packageName) => {
        const trace = await recordCommands(WORKLOADS[packageName]!);
        expect(trace.filter(([name = '']) => /^eval/i.test(name)).length).toBeGreaterThan(1);
        await sameOnBoth(trace);
      },
    );
  },
);
