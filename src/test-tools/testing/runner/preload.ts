/**
 * The hook that `--redirect` loads into every Node process of a command. It connects Redis clients to the servers in
 * the `tidelock` process, unless the tests load `tidelock/register` themselves.
 */
import { type Address, normalizeAddress } from '../../intercept/base/address.ts';
import { findRegistration, registerFallback } from '../../intercept/base/registration.ts';
import { redirectLibraries } from '../../intercept/module-hook.ts';
import { hookSockets } from '../../intercept/socket-hook.ts';
import { WorkerRouter } from '../router.ts';
import { currentRealm } from '../test-realm.ts';
import { ParentThreadLink } from '../worker-thread.ts';

export interface PreloadOptions {
  /** The socket at which the `tidelock` process accepts redirected clients. */
  readonly path: string;
  /** The TCP ports of its servers, which any client may use directly. */
  readonly ports: readonly number[];
}

export function redirectProcess({ path, ports }: PreloadOptions): void {
  const own = new Set(ports.map(normalizeAddress));
  const isOwn = (address: Address): boolean => own.has(normalizeAddress(address));
  const refuse = (): never => {
    throw new Error('With --redirect, the servers run in another process. Use tidelock/register instead.');
  };
  const registry = {
    cluster: undefined,
    replicaSet: undefined,
    isReal: isOwn,
    listensAt: isOwn,
    isReachable: () => true,
    isStopped: () => false,
    at: refuse,
    join: refuse,
    addEntrance: refuse,
  };
  registerFallback({
    router: new WorkerRouter(registry, currentRealm(), new ParentThreadLink(path)),
    hasEnded: () => false,
    prepareThread: undefined,
    describeBlocked: (address) =>
      `tidelock --redirect blocked a Redis command to the real server at ${address}. ` +
      'It cannot redirect this client, which is bundled or is not ioredis, iovalkey or node-redis. ' +
      'Connect it to REDIS_URL, or start a server on its port with --port.',
  });
  redirectLibraries(() => findRegistration(undefined)?.router);
  hookSockets();
}
