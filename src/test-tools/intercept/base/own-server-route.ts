/** Lets Redis clients through to the servers that the tests themselves have opened (own-servers.ts). */
import { type EventEmitter, errorMonitor } from 'node:events';
import { type Address, type ConnectOptions, DEFAULT_PORT, toAddress, toHostAndPort } from './address.ts';
import { type ConnectOverrides, createLookup, refuseConnection } from './connect-overrides.ts';
import { findPendingServer, isListening, isOwnServer, listWantedEndpoints, markUsed } from './own-servers.ts';
import { oncePerProcess } from './realm.ts';
import type { AddressRouter } from './router.ts';

const usedEndpointsByRouter = oncePerProcess(
  'used endpoints',
  () => new WeakMap<AddressRouter, Set<string>>(),
);

/**
 * Decides whether a Redis client is connecting to one of the tests' own servers, and returns the options that take it
 * there. Once a client has used such a server, its port is refused while it is closed, because the test is simulating
 * an outage. A port that the tests only opened to see whether it is free stays redirected.
 */
export function routeToOwnServer(
  options: ConnectOptions,
  router: AddressRouter,
): ConnectOverrides | undefined {
  if (router.listensAt(toAddress(options))) return undefined;
  const used = usedEndpointsByRouter.getOrInsertComputed(router, () => new Set());
  const endpoints = listWantedEndpoints(options);
  const claim = (): string | undefined => {
    const endpoint = endpoints.find(isListening);
    if (endpoint === undefined) return undefined;
    used.add(endpoint);
    markUsed(endpoint);
    return endpoint.split(' ')[0];
  };
  const ip = claim();
  if (ip !== undefined) return options.path ? {} : { lookup: createLookup(options, async () => ip) };
  const pending = findPendingServer(options);
  // Node only calls `lookup` for a host name.
  if (pending !== undefined)
    return { host: 'localhost', lookup: createLookup(options, () => waitForListen(pending).then(claim)) };
  return endpoints.some((endpoint) => used.has(endpoint)) ? refuseConnection(options) : undefined;
}

/**
 * Whether a cluster or Sentinel client starts at one of the tests' own servers, such as a mock sentinel. It must then
 * keep its own way of finding nodes, and each of its connections is routed like that of a standalone client.
 */
export function includesOwnServer(seeds: readonly Address[], router: AddressRouter): boolean {
  // Invalid options are left for the client library to report.
  if (!Array.isArray(seeds)) return false;
  return seeds.some((seed: Address) => {
    const { host, port } = typeof seed === 'object' ? seed : toHostAndPort(seed);
    return (
      !router.listensAt(seed) && !router.isReal(seed) && isOwnServer({ host, port: port ?? DEFAULT_PORT })
    );
  });
}

function waitForListen(server: EventEmitter): Promise<unknown> {
  return new Promise((resolve) =>
    server.once('listening', resolve).once(errorMonitor, resolve).once('close', resolve),
  );
}
