/**
 * The hook that `--redirect` loads into every Node process of a command. It connects Redis clients to the servers in
 * the `tidelock` process, unless the tests load `tidelock/register` themselves.
 */
import { type Address, normalizeAddress } from '../intercept/base/address.ts';
import { findRegistration, registerFallback } from '../intercept/base/registration.ts';
import { setRunDirectory } from '../intercept/base/run-directory.ts';
import { currentRealm } from '../intercept/base/test-realm.ts';
import { redirectLibraries } from '../intercept/module-hook.ts';
import { hookSockets } from '../intercept/socket-hook.ts';
import { joinRun, recordBlocked, recordRefusal } from './failure-note.ts';
import { addFlags, hookChildren } from './guard/child-hook.ts';
import { WorkerRouter } from './router.ts';
import { ServersConfig } from './servers-config.ts';
import { ParentThreadLink } from './worker-thread.ts';

export interface PreloadOptions {
  /** The socket at which the `tidelock` process accepts redirected clients. */
  readonly path: string;
  /** The TCP ports of its servers, which clients that can't be redirected may use directly. */
  readonly ports: readonly number[];
  /** The value of `TIDELOCK_ADDRESSES` in the `tidelock` process. A test script can also set it. */
  readonly addresses: string | undefined;
  /** The flag in `NODE_OPTIONS` that loads this hook. */
  readonly flag: string;
  readonly runDirectory: string;
}

export function redirectProcess({ path, ports, addresses, flag, runDirectory }: PreloadOptions): void {
  const config = new ServersConfig({}, { TIDELOCK_ADDRESSES: process.env.TIDELOCK_ADDRESSES ?? addresses });
  const own = new Set(ports.map(normalizeAddress));
  const isOwn = (address: Address): boolean => own.has(normalizeAddress(address));
  const exists = (address: Address): boolean => isOwn(address) || config.exists(normalizeAddress(address));
  const isReachable = (via: readonly Address[]): boolean => {
    if (via.some(exists)) return true;
    recordRefusal(via);
    return false;
  };
  const refuse = (): never => {
    throw new Error('With --redirect, the servers run in another process. Use tidelock/register instead.');
  };
  const registry = {
    cluster: undefined,
    replicaSet: undefined,
    isReal: () => false,
    exists,
    isListed: (address: Address) => config.isListed(normalizeAddress(address)),
    listensAt: isOwn,
    isReachable,
    isStopped: () => false,
    at: refuse,
    join: refuse,
    addListener: refuse,
  };
  setRunDirectory(runDirectory);
  joinRun({});
  registerFallback({
    router: new WorkerRouter(registry, currentRealm(), new ParentThreadLink(path, isReachable)),
    hasEnded: () => false,
    prepareThread: undefined,
    sharesOwnServers: true,
    onBlocked: recordBlocked,
    describeBlocked: (address) =>
      `tidelock --redirect blocked a Redis command to the real server at ${address}. ` +
      'It cannot redirect this client, which is bundled or is not ioredis, iovalkey or node-redis. ' +
      'Connect it to REDIS_URL, or start a server on its port with --port.',
  });
  redirectLibraries(() => findRegistration(undefined)?.router);
  hookSockets();
  // A restricted child can't load this hook, so it is only guarded.
  hookChildren(({ nodeOptions, mayBeRestricted }) =>
    mayBeRestricted ? {} : { env: { NODE_OPTIONS: addFlags(nodeOptions, [flag]) } },
  );
}
