/**
 * Connects `@upstash/redis` and `@vercel/kv` to the embedded test servers. This module is loaded only in projects that
 * use one of those SDKs.
 */

import { isLoopback } from '../../base/input/loopback.ts';
import { RealWorld } from '../../base/world.ts';
import type { ListenOptions } from '../../embedded/network/server.ts';
import { upstashUrls, upstashVariables } from '../../embedded/upstash/environment.ts';
import { interceptFetch } from '../intercept/fetch-hook.ts';

interface Address {
  readonly host?: string;
  readonly port?: number;
}

/** The part of the router (router.ts) that is used here. */
interface Router {
  listensAt(address: Address): boolean;
  isReal(address: Address): boolean;
  fetch(address: Address, request: Request): Promise<Response>;
}

type Environment = Record<string, string | undefined>;

/** The URL that represents the default server. It can never resolve, so a request that escapes the hook fails. */
const PLACEHOLDER_URL = 'http://tidelock.invalid';

interface RoutingOptions {
  /** Whether requests to loopback addresses are redirected too. */
  readonly replacesLocal?: boolean;
  /** The address that replaces all remote hosts. By default, each host has its own engine. */
  readonly remote?: Address;
  /** Tells from a request's options whether its realm is redirected. By default, every request is. */
  readonly covers?: (init: unknown) => boolean;
}

const FETCH_HOOK_KEY = Symbol.for('tidelock.fetch-hook');
type Fetch = typeof fetch & {
  readonly [FETCH_HOOK_KEY]?: {
    routing: RoutingOptions;
    readonly router: Router;
    readonly original: typeof fetch;
  };
};

/**
 * Sets up Upstash for `tidelock/register`: redirects the SDK's requests, and fills in any Upstash environment variables
 * that are unset.
 */
export function registerUpstash(
  router: Router,
  environment: Environment,
  covers: NonNullable<RoutingOptions['covers']> = () => true,
): void {
  const [url = PLACEHOLDER_URL] = upstashUrls(environment);
  for (const [name, value] of Object.entries(upstashVariables(url, 'tidelock'))) environment[name] ||= value;
  hookFetch(router, environment, { replacesLocal: true, covers });
}

/**
 * Sets up Upstash for `tidelock/vitest` and `tidelock/jest`: calls `serve` to open an HTTP port on the test file's
 * engine, and points the Upstash environment variables at it. Child processes and fetch polyfills need that real port.
 */
export function serveUpstash(
  router: Router,
  environment: Environment,
  serve: (options: ListenOptions, announce: (port: number) => void) => Promise<void>,
): Promise<void> {
  const token = new RealWorld().randomName(16);
  return serve({ http: { token } }, (port) => {
    Object.assign(environment, upstashVariables(`http://127.0.0.1:${port}`, token));
    hookFetch(router, environment, { remote: { port } });
  });
}

/** Answers the SDK's requests in this process, so that they work under fake timers and never reach the real service. */
function hookFetch(router: Router, environment: Environment, routing: RoutingOptions): void {
  const current: Fetch | undefined = globalThis.fetch;
  if (current === undefined) return;
  const installed = current[FETCH_HOOK_KEY];
  if (installed?.router === router) {
    installed.routing = { ...installed.routing, ...routing };
    return;
  }
  // A Jest sandbox inherits the runner's `fetch`, whose hook leads to the runner's servers. Replace that hook.
  const original = installed?.original ?? current;
  const state = { routing, router, original };
  const fetch = interceptFetch(original, environment, (url, init) => {
    if (state.routing.covers?.(init) === false) return undefined;
    const address = findEmbeddedAddress(router, url, state.routing);
    return address && ((request) => router.fetch(address, request));
  });
  globalThis.fetch = Object.assign(fetch, { [FETCH_HOOK_KEY]: state });
}

/**
 * Returns the embedded server's address for a URL, or undefined to let the request through. As at Upstash, a URL
 * without a port has the same data as `rediss://host:6379`.
 */
function findEmbeddedAddress(
  router: Router,
  url: URL,
  { replacesLocal, remote }: RoutingOptions,
): Address | undefined {
  if (url.origin === PLACEHOLDER_URL) return {};
  const address = { host: url.hostname, ...(url.port !== '' && { port: Number(url.port) }) };
  if (router.isReal(address)) return undefined;
  if (!isLoopback(url.hostname)) return remote ?? address;
  return replacesLocal || router.listensAt(address) ? address : undefined;
}
