/** Reaches the master that a Sentinel client has left, which other clients may still be using (see lua/locks/retire.lua). */
import type { InternalInstance } from './internal-instance.ts';
import { fetchServerKeys } from './server-key.ts';
import { type OpenConnection, sendOnNewConnection } from './server-probe.ts';
import { toRawCommand } from './transport/raw.ts';
import type { Transport } from './transport/sender.ts';

export interface Master {
  readonly address: string;
  /** Connects to this server, even after the client has left it. */
  readonly open: OpenConnection;
}

/** The master at the last call of each scope. All Redlock objects on a client share it, so a failover costs one connection. */
const mastersByClient = new WeakMap<object, Map<string, Master>>();

/**
 * @param identity an object that is the same for the client and all its wrappers
 * @param findMaster returns the master that the client is connected to, if any
 */
export function createEvaluateOnFormerMaster(
  identity: object,
  transport: Transport,
  findMaster: () => Promise<Master | undefined>,
): NonNullable<InternalInstance['evaluateOnFormerMaster']> {
  const masters = mastersByClient.get(identity) ?? new Map<string, Master>();
  mastersByClient.set(identity, masters);
  return async ({ source }, keys, args, { scope, world }) => {
    const current = await findMaster();
    if (current === undefined) return;
    const former = masters.get(scope);
    masters.set(scope, current);
    if (former === undefined || former.address === current.address) return;
    // The new connection bypasses the client's key prefix and its wrapper.
    const serverKeys = await fetchServerKeys(transport, keys);
    await sendOnNewConnection(former.open, toRawCommand('EVAL', source, { keys: serverKeys, args }), world);
  };
}
