/** Socket options that send a client to one IP address, or refuse it, whatever host it has named. */
import net, { type LookupFunction } from 'node:net';
import { realSetImmediate } from '../../../base/event-loop.ts';
import { connectionRefusedError } from '../../../embedded/network/refused-connection.ts';
import type { ConnectOptions } from './address.ts';

/** Replaces some of a client's socket options. */
export type ConnectOverrides = ConnectOptions & { readonly lookup?: LookupFunction };

/** Returns options with which a socket fails with ECONNREFUSED, without contacting anything. */
export function refuseConnection(options: ConnectOptions): ConnectOverrides & { readonly port: number } {
  return {
    host: 'localhost',
    port: 0,
    path: undefined,
    lookup: createLookup(options, async () => undefined),
  };
}

/** Returns a `lookup` option that resolves to the given IP address, and refuses the connection if there is none. */
export function createLookup(
  options: ConnectOptions,
  findIp: () => Promise<string | undefined>,
): LookupFunction {
  return (_host, { all }, done) => {
    const finish = (address: string | undefined): void => {
      if (address === undefined) done(connectionRefusedError(options), '');
      else if (all) done(null, [{ address, family: net.isIP(address) }]);
      else done(null, address, net.isIP(address));
    };
    // ioredis adds its error listener only after the current promise callbacks have run.
    void findIp().then((address) => realSetImmediate(finish, address));
  };
}
