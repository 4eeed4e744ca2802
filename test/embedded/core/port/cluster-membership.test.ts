import { afterEach, describe, expect, it } from 'vitest';
import { Cluster } from '../../../../src/embedded/topology/cluster.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

/** Starts a cluster and connects to the node that does not own the key `a`. */
async function wrongNode() {
  const cluster = await Cluster.start({ masters: 2 });
  const owner = cluster.masterOf('a');
  const other = cluster.nodes.find((node) => node !== owner) ?? owner;
  const connection = await RawConnection.connect(other.port);
  closing.push(() => connection.close());
  closing.push(() => cluster.close());
  return { owner, other, connection };
}

describe('an engine in cluster mode', () => {
  it('replies MOVED for a key that another node owns', async () => {
    const { owner, connection } = await wrongNode();
    const moved = `-MOVED 15495 127.0.0.1:${owner.port}\r\n`;
    expect(await connection.call('SET', 'a', '1')).toBe(moved);
    expect(await connection.call('PING')).toBe('+PONG\r\n');
  });

  it('serves in-process calls from its local data, without redirecting', async () => {
    const { other } = await wrongNode();
    expect(other.engine.call('GET', 'a')).toBeNull();
    expect(other.engine.eval("return redis.call('GET', KEYS[1])", ['a'])).toBeNull();
  });

  it('aborts a transaction that contains a redirected command', async () => {
    const { owner, connection } = await wrongNode();
    await connection.call('MULTI');
    expect(await connection.call('SET', 'a', '1')).toBe(`-MOVED 15495 127.0.0.1:${owner.port}\r\n`);
    expect(await connection.call('EXEC')).toContain('EXECABORT');
  });
});
