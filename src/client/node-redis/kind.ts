/** Tells the kinds and versions of node-redis clients apart, by their public members. */
import { hasMethod } from '../transport/has-method.ts';

export const isCluster = (client: object): boolean => hasMethod(client, 'getSlotMaster');
export const isSentinel = (client: object): boolean => hasMethod(client, 'getMasterNode');
export const isSentinelLease = (client: object): boolean =>
  hasMethod(client, 'release') && hasMethod(client, 'withTypeMapping');
export const isPool = (client: object): boolean => hasMethod(client, 'execute');
/** Every kind of client has had type mappings since version 5. */
export const isVersion4 = (client: object): boolean => !hasMethod(client, 'withTypeMapping');

/** Returns the object whose commands return promises. Outside version 4's legacy mode, even reading `v4` throws. */
export function promiseApiOf<Client extends object>(client: Client): Client {
  const legacy = client as { readonly options?: { readonly legacyMode?: boolean }; readonly v4?: Client };
  return legacy.options?.legacyMode === true ? (legacy.v4 ?? client) : client;
}
