/** The TCP ports that an engine's server listens on. CONFIG SET can change them while clients are connected. */

/** The parameters for the plain port and the TLS port. */
export type PortName = 'port' | 'tls-port';

/**
 * Switches to listening on `port` at `hosts`, or stops listening if `port` is 0. Existing connections stay open. On
 * failure, the server keeps its old port, logs the reason, and resolves to the error message for CONFIG SET.
 */
export type RebindPort = (port: number, hosts: readonly string[]) => Promise<string | undefined>;

/** The ports that can be changed at runtime. */
export type PortRebinders = Partial<Record<PortName, RebindPort>>;

export const CANNOT_LISTEN = 'Unable to listen on this port. Check server logs.';
export const TLS_UPDATE_FAILED = 'Unable to update TLS configuration. Check server logs.';
