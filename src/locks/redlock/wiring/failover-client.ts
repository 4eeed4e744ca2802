/** Applies the option `failoverClient` to the instances of a Redlock. */
import { whenAborted } from '../../../base/event-loop.ts';
import { warnOnce } from '../../../base/input/warning.ts';
import { withFailoverClient } from '../../../client/failover/failover-client.ts';
import { connectUntilAborted, isSameClient } from '../../../client/failover/opened-client.ts';
import type { Instance } from '../../../client/instance.ts';
import { type LockClient, toInstances } from '../../../client/lock/to-instance.ts';
import { guardInstance } from '../instance/guarded-instance.ts';
import { originKey } from '../message/key.ts';
import { DEFAULT_PREFIX, type RedlockOptions } from '../option.ts';

/** Adapts the clients of a Redlock. @throws TypeError if a client isn't supported, or the option isn't a function */
export function adaptClients(
  clients: readonly LockClient[],
  { failoverClient, prefix = DEFAULT_PREFIX }: RedlockOptions,
): readonly Instance[] {
  const instances = toInstances(clients);
  if (failoverClient === undefined) return instances;
  if (typeof failoverClient !== 'function')
    throw new TypeError(
      'failoverClient must be a function that returns a new client, such as () => new Redis(url)',
    );
  const open = async (index: number, signal: AbortSignal): Promise<Instance> => {
    const client = await failoverClient(index);
    if (Object(client) !== client) throw new TypeError('the function must return a client');
    if (clients.some((own) => isSameClient(own, client)))
      throw new TypeError('the function must return a new client, not yours');
    await Promise.race([connectUntilAborted(client, signal), whenAborted(signal)]);
    return guardInstance(toInstances([client])[0]!);
  };
  return instances.map((instance, index) =>
    withFailoverClient(guardInstance(instance), {
      open: (signal) => open(index, signal),
      originKey: originKey(prefix),
      warn: (message) => warnOnce('TIDELOCK_FORMER_MASTER', message),
    }),
  );
}
