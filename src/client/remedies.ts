/** Lists the fixes for each client that is stuck on a former master. test/client/failover/remedies.slow.test.ts tries them all. */

export interface Remedies {
  /** For a connection to a replica. */
  readonly replica: string;
  /** For a connection that gets no replies. */
  readonly silence: string;
}

const REPLACE = 'Replace the client and its Redlock, or restart your process';
const RECONNECT = 'Call destroy() (disconnect() in node-redis 4) and then connect() on the client';

export const REPLACE_CLIENT: Remedies = { replica: REPLACE, silence: REPLACE };

/** Its `socketTimeout` is no remedy: it closes the client for good, and each write restarts it. */
export const NODE_REDIS_REMEDIES: Remedies = { replica: RECONNECT, silence: RECONNECT };

/** A reconnect cancels a WATCH unnoticed. `socketTimeout` alone would run an unanswered write twice. */
export const IOREDIS_REMEDIES: Remedies = {
  replica:
    "Restart your process. To recover without that, and if you don't use WATCH, give the client " +
    "reconnectOnError: (error) => error.message.includes('READONLY')",
  silence:
    "If Redis itself is healthy, restart your process. To recover without that, and if you don't use WATCH or blocking commands, " +
    'give the client all of socketTimeout: 5000, commandTimeout: 10000 and autoResendUnfulfilledCommands: false',
};
