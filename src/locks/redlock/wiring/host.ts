/** Decides which host a quorum or a fence runs on, and implements the usual one, the real process. */
import { AsyncResource } from 'node:async_hooks';
import { type AsyncContext, findInstalledHost, HOST_KEY, type Host } from '../../../base/host/host.ts';
import { warn, warnOnce } from '../../../base/input/warning.ts';
import { isCloudflareWorker } from '../../../base/platform/runtime.ts';
import { RealWorld, type World } from '../../../base/world.ts';
import { listNewServerFlags } from './environment.ts';

const UNCHANGED: AsyncContext = { runInAsyncScope: (callback) => callback() };

/** Returns the host for code on this World. It follows a host that is installed later, because locks outlive those. */
export function resolveHost(world: World & { readonly [HOST_KEY]?: Partial<Host> } = new RealWorld()): Host {
  const own = { ...createProcessHost(world), ...world[HOST_KEY] };
  const current = (): Host => findInstalledHost() ?? own;
  return {
    warn: (...warning) => current().warn(...warning),
    warnOnce: (...warning) => current().warnOnce(...warning),
    setWatchdog: (callback, delayMs) => current().setWatchdog(callback, delayMs),
    runCheck: (check) => current().runCheck(check),
    captureContext: () => current().captureContext(RealWorld.prototype),
    onMemoryFence: () => current().onMemoryFence?.(),
    identifyProcess: () => current().identifyProcess(),
    listNewServerFlags: (address) => current().listNewServerFlags(address),
  };
}

function createProcessHost(world: World): Host {
  return {
    warn,
    warnOnce,
    setWatchdog: (callback, delayMs) => world.setTimer(callback, delayMs),
    runCheck: (check) => check(),
    // On Cloudflare Workers, calls share nothing, and a context can't be entered from another request.
    // `AsyncLocalStorage.snapshot` would be slower, because it also builds a function.
    captureContext: isCloudflareWorker() ? () => UNCHANGED : () => new AsyncResource('tidelock'),
    identifyProcess: () => world,
    listNewServerFlags,
  };
}
