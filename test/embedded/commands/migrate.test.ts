import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { withoutDelay } from '../../support/client/reply.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../support/redis/reference-server.ts';

/** `HERE` is replaced by the host and port of the target. */
const REQUESTS = `
  MSET a 1 b 2 c 3 d 4
  PEXPIRE b 100000
  MIGRATE HERE none 0 30000
  MIGRATE HERE a 0 30000
  EXISTS a
  SET a new
  MIGRATE HERE a 0 30000
  MIGRATE HERE '' 0 30000 KEYS a b none
  EXISTS a b
  MIGRATE HERE a 0 30000 REPLACE COPY
  EXISTS a
  MIGRATE HERE a 99 30000
  MIGRATE HERE a 0 30000 AUTH x
  MIGRATE HERE a 0 30000 AUTH2 x y
  MIGRATE HERE a 0 30000 AUTH
  MIGRATE HERE a 0 30000 AUTH2 x
  MIGRATE HERE a 0 30000 FOO
  MIGRATE HERE a 0 30000 KEYS a
  MIGRATE HERE a x 30000
  MIGRATE HERE a 0 x
  MIGRATE HERE a 0
  MIGRATE 127.0.0.1 1 a 0 100
  MIGRATE HERE c 3 -1
  MULTI
  MIGRATE HERE d 0 30000
  EXISTS d
  EXEC
  EXISTS a b c d`
  .trim()
  .split('\n')
  .map((line) => line.trim().split(' '));

describe.skipIf(!oracleAvailable)('MIGRATE (needs redis-server)', () => {
  let source: Oracle;
  let target: Oracle;
  beforeAll(async () => {
    [source, target] = await Promise.all([requireOracle(), requireOracle()]);
  });
  afterAll(async () => {
    await source?.stop();
    await target?.stop();
  });

  /** Returns the replies, followed by the final contents of the target. */
  async function run(port: number): Promise<readonly string[]> {
    const there = await RawConnection.connect(target.port);
    await there.call('FLUSHALL');
    const here = await RawConnection.connect(port);
    const replies: string[] = [];
    const ttlAsSet = withoutDelay(100);
    for (const args of REQUESTS) {
      const argv = args.flatMap((arg) => (arg === 'HERE' ? ['127.0.0.1', String(target.port)] : [arg]));
      replies.push(`${args.join(' ')} → ${await here.call(...argv.map((arg) => (arg === "''" ? '' : arg)))}`);
    }
    replies.push(await there.call('MGET', 'a', 'b', 'c', 'd'));
    expect(ttlAsSet(Number((await there.call('TTL', 'b')).slice(1)))).toBe(100);
    here.close();
    there.close();
    return replies;
  }

  it('replies like redis-server and moves the same keys', async () => {
    const engine = new Engine({ compat: REFERENCE_COMPAT });
    const { port } = await engine.listen();
    const expected = await run(source.port);
    expect(await run(port)).toEqual(expected);
    await engine.close();
  });

  it('delays writes to a key until it has been migrated, and propagates as DEL', async () => {
    const engine = new Engine();
    const effects: string[] = [];
    engine.on('effect', (group) => effects.push(...group.map(({ argv }) => argv.join(' '))));
    const { port } = await engine.listen();
    const [mover, writer] = await Promise.all([RawConnection.connect(port), RawConnection.connect(port)]);
    engine.call('SET', 'x', '1');
    const moved = mover.call('MIGRATE', '127.0.0.1', String(target.port), 'x', '0', '30000', 'REPLACE');
    const written = writer.call('APPEND', 'x', '2');
    expect([await moved, await written]).toEqual(['+OK\r\n', ':1\r\n']);
    expect(effects).toEqual(['SET x 1', 'DEL x', 'APPEND x 2']);
    mover.close();
    writer.close();
    await engine.close();
  });

  it('throws in synchronous calls and scripts, which cannot wait for the target', async () => {
    const engine = new Engine();
    engine.call('SET', 'x', '1');
    expect(() => engine.call('MIGRATE', '127.0.0.1', target.port, 'x', 0, 100)).toThrow(
      /waits for another server/,
    );
    expect(() => engine.eval(`return redis.call('MIGRATE', '127.0.0.1', '1', 'x', '0', '100')`)).toThrow(
      /waits/,
    );
    await engine.close();
  });
});
