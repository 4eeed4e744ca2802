/** Sends the same requests to tidelock and redis-server, and compares what SLOWLOG and LATENCY record. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { splitArguments } from '../../../../src/base/split-arguments.ts';
import { drawLatencyGraph } from '../../../../src/embedded/commands/observe/latency-graph.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { differential, EngineConnection, exact, sameShape } from '../../../support/commands/differential.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { parseFrame, type RespNode } from '../../../support/wire/resp-frame.ts';

differential('the slow log and the latency monitor', [
  [
    'invalid arguments are rejected',
    'SLOWLOG RESET',
    'SLOWLOG GET -2',
    'SLOWLOG GET a',
    'SLOWLOG GET 1 2',
    'SLOWLOG GET 0',
    'SLOWLOG GET 9999999999999999999',
    'SLOWLOG RESET x',
    'SLOWLOG NOSUCH',
    'SLOWLOG',
    'LATENCY HISTORY',
    'LATENCY HISTORY nosuch',
    'LATENCY GRAPH nosuch',
    'LATENCY LATEST',
    'LATENCY RESET a b c',
    'LATENCY NOSUCH',
    'LATENCY HISTOGRAM nosuch',
    sameShape('LATENCY DOCTOR'),
  ],
  [
    'configuration parameters are validated',
    'CONFIG SET latency-tracking-info-percentiles 101',
    'CONFIG SET latency-tracking-info-percentiles x',
    // Valkey 9 rejects hexadecimal numbers.
    exact(
      ...['CONFIG', 'SET', 'latency-tracking-info-percentiles'],
      REFERENCE_COMPAT === 'valkey-9.1' ? '0 1e1 16 1.23456789' : '0 1e1 0x10 1.23456789',
    ),
    'CONFIG GET latency-tracking-info-percentiles',
    exact('CONFIG', 'SET', 'latency-tracking-info-percentiles', ''),
    'CONFIG GET latency-tracking-info-percentiles',
    exact('CONFIG', 'SET', 'latency-tracking-info-percentiles', '50 99 99.9'),
    'CONFIG GET slowlog-log-slower-than',
    'CONFIG GET slowlog-max-len',
    'CONFIG GET latency-monitor-threshold',
    'CONFIG GET latency-tracking',
  ],
]);

/** Returns each entry's arguments, its client name, and whether it has an address. */
function entriesIn(raw: string): unknown {
  const text = (node: RespNode | undefined): string => (node?.kind === 'bulk' ? node.body : '');
  const root = parseFrame(raw);
  const entries = root.kind === 'aggregate' ? root.items : [];
  return entries.map((entry) => {
    const [, , , args, addr, name] = entry.kind === 'aggregate' ? entry.items : [];
    const argv = args?.kind === 'aggregate' ? args.items.map(text) : [];
    return { argv, addr: text(addr).replace(/^127.*/, 'client'), name: text(name) };
  });
}

describe.skipIf(!oracleAvailable)(
  'SLOWLOG and LATENCY, compared with redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    let theirs: RawConnection;
    beforeAll(async () => {
      oracle = await requireOracle(['--enable-debug-command', 'yes']);
      theirs = await RawConnection.connect(oracle.port);
    });
    afterAll(async () => {
      theirs.close();
      await oracle.stop();
    });

    it('SLOWLOG records every slow request, with passwords redacted and long arguments truncated', async () => {
      const ours = new EngineConnection(new Engine({ compat: REFERENCE_COMPAT }));
      const long = `SET key ${'x'.repeat(200)}`;
      const many = `DEL ${Array.from({ length: 40 }, (_, i) => i).join(' ')}`;
      for (const request of [
        'CONFIG SET slowlog-log-slower-than 0',
        'SLOWLOG RESET',
        'CLIENT SETNAME tester',
        long,
        many,
        'MULTI',
        'SET a b',
        'GET a',
        'EXEC',
        'EVAL "return redis.call(\'GET\', KEYS[1])" 1 a',
        'AUTH u p',
        'ACL SETUSER bob on >secret',
        // Newer versions redact the user name like a password.
        ...(REFERENCE_COMPAT === 'redis-7.0' ? ['ACL GETUSER bob'] : []),
        'CONFIG SET masterauth secret hz 10 masteruser me',
        'CONFIG SET requirepass ""',
        'HELLO 2 AUTH u p',
        'GET',
        'NOSUCH',
        'BLPOP a 1',
        'RPUSH list 1',
        'BLPOP list 1',
        'DEBUG SLEEP 0',
      ]) {
        const argv = splitArguments(request) ?? [];
        expect(ours.call(argv).slice(0, 1), request).toBe((await theirs.call(...argv)).slice(0, 1));
      }
      const asked = ['SLOWLOG', 'GET', '-1'];
      expect(entriesIn(ours.call(asked))).toEqual(entriesIn(await theirs.call(...asked)));
      for (const request of [
        'SLOWLOG LEN',
        'CONFIG SET slowlog-max-len 3',
        'SLOWLOG LEN',
        'CONFIG SET slowlog-log-slower-than 10000',
      ]) {
        const argv = request.split(' ');
        expect(ours.call(argv), request).toBe(await theirs.call(...argv));
      }
    });

    it('SLOWLOG records a blocking command when it is unblocked', async () => {
      const engine = new Engine({ compat: REFERENCE_COMPAT });
      const [waiting, other] = [new EngineConnection(engine), new EngineConnection(engine)];
      other.call(['CONFIG', 'SET', 'slowlog-log-slower-than', '0']);
      waiting.call(['BLPOP', 'jobs', '0']);
      expect(other.call(['SLOWLOG', 'GET'])).not.toContain('BLPOP');
      other.call(['RPUSH', 'jobs', 'x']);
      expect(other.call(['SLOWLOG', 'GET'])).toContain('BLPOP');
    });

    it('LATENCY GRAPH draws the same graph for the same samples', async () => {
      for (const request of [
        'CONFIG SET latency-monitor-threshold 1',
        'DEBUG SLEEP 0.003',
        'DEBUG SLEEP 0.002',
      ])
        await theirs.call(...request.split(' '));
      await expect
        .poll(() =>
          theirs.call('DEBUG', 'SLEEP', '0.012').then(() => theirs.call('LATENCY', 'HISTORY', 'command')),
        )
        .toMatch(/^\*3/);
      // On a busy machine, the following requests would also be sampled.
      await theirs.call('CONFIG', 'SET', 'latency-monitor-threshold', '0');
      const numbers = (raw: string): number[] =>
        [...raw.matchAll(/:(\d+)/g)].map(([, digits]) => Number(digits));
      const flat = numbers(await theirs.call('LATENCY', 'HISTORY', 'command'));
      const samples = flat.flatMap((atSeconds, i) =>
        i % 2 === 0 ? [{ atSeconds, durationMs: flat[i + 1] ?? 0 }] : [],
      );
      // A busy machine adds other events, in any order.
      const latest = await theirs.call('LATENCY', 'LATEST');
      const [, , maxMs = 0] = numbers(latest.slice(latest.indexOf('\r\ncommand\r\n')));
      const graph = await theirs.call('LATENCY', 'GRAPH', 'command');
      const [nowSeconds = 0] = [...(await theirs.call('TIME')).matchAll(/\r\n(\d{10})/g)].map(([, digits]) =>
        Number(digits),
      );
      const drawn = Array.from({ length: 30 }, (_, age) => nowSeconds - age).map((now) =>
        drawLatencyGraph('command', { samples, maxMs }, now),
      );
      expect(drawn).toContain(graph.replace(/^\$\d+\r\n/, '').replace(/\r\n$/, ''));
    });
  },
);
