/** A master and its replica behind one address, like a managed service's endpoint. */
import { RedisProcess } from '../../support/redis/redis-process.ts';
import { TcpProxy } from '../../support/redis/tcp-proxy.ts';
import { until } from '../../support/until.ts';

export const HOST = '127.0.0.1';
export const QUICK_SYNC = ['--repl-diskless-sync-delay', '0', '--repl-ping-replica-period', '1'];

export async function untilReplicated(master: RedisProcess, replica: RedisProcess): Promise<void> {
  const count = (await master.call('INCR', 'replicated')).slice(1).trim();
  await until('the replica to catch up', async () =>
    (await replica.call('GET', 'replicated')).includes(`\r\n${count}\r\n`),
  );
}

export async function startPair(args: readonly string[] = []) {
  const old = await RedisProcess.start([...QUICK_SYNC, ...args]);
  const next = await RedisProcess.start([...QUICK_SYNC, ...args, '--replicaof', HOST, String(old.port)]);
  const endpoint = await TcpProxy.startForPort(old.port);
  /** Promotes the replica. Open connections stay on the old master, which is demoted or falls silent. */
  const failOver = async (fault: 'READONLY' | 'silence') => {
    await untilReplicated(old, next);
    await next.call('REPLICAOF', 'NO', 'ONE');
    endpoint.target = next.port;
    if (fault === 'silence') old.stall();
    else await old.call('REPLICAOF', HOST, String(next.port));
  };
  const stop = async () => void (await Promise.all([endpoint.close(), old.stop(), next.stop()]));
  return { old, next, endpoint, failOver, stop };
}
