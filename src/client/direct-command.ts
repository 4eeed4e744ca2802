/**
 * Guards the commands that tidelock sends outside of scripts: INFO, CONFIG GET and WAITAOF. A proxy such as twemproxy
 * closes the connection when it receives one of them. On the application's own connection that would fail its commands
 * too, and ioredis would resend ours forever. So they are first tried on a connection of their own.
 */

import { whenAborted } from '../base/event-loop.ts';

/** Sends one command as is. */
export type Send = (command: readonly string[]) => Promise<unknown>;

/** A second connection to a client's server, which never reconnects. */
export interface ProbeConnection {
  readonly send: Send;
  isOpen(): boolean;
}

/** Opens a ProbeConnection, and closes it when the signal aborts. */
export type OpenProbeConnection = (signal: AbortSignal) => Promise<ProbeConnection>;

const PROBE_TIMEOUT_MS = 10_000;
const PROBE_COMMANDS = [['INFO', 'server'], ['CONFIG', 'GET', 'appendfsync'], ['PING']];

/** The probes that are running or have succeeded, by client. */
const probesByClient = new WeakMap<object, Promise<void>>();

/** Returns a function like `send` that rejects, without sending anything, if the server would close the connection. */
export function guardDirectCommands(client: object, send: Send, open: OpenProbeConnection): Send {
  return async (command) => {
    const trial = probesByClient.get(client) ?? probeCommands(open);
    probesByClient.set(client, trial);
    await trial.catch((error: unknown) => {
      probesByClient.delete(client);
      throw error;
    });
    return send(command);
  };
}

async function probeCommands(open: OpenProbeConnection): Promise<void> {
  const closing = new AbortController();
  try {
    // A client that is closed while it connects may never settle.
    await Promise.race([
      whenAborted(AbortSignal.timeout(PROBE_TIMEOUT_MS)),
      tryCommands(open, closing.signal),
    ]);
  } finally {
    closing.abort();
  }
}

async function tryCommands(open: OpenProbeConnection, signal: AbortSignal): Promise<void> {
  const connection = await connect(open, signal);
  // An error reply, as from an ACL, does no harm.
  await Promise.allSettled(PROBE_COMMANDS.map((command) => connection?.send(command)));
  if (connection?.isOpen() === false)
    throw new Error(
      'the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does',
    );
}

/** Resolves to undefined if the server doesn't accept a second connection, so that the commands can't be tried first. */
async function connect(open: OpenProbeConnection, signal: AbortSignal): Promise<ProbeConnection | undefined> {
  try {
    const connection = await open(signal);
    await connection.send(['PING']);
    return connection;
  } catch {
    return undefined;
  }
}
