/**
 * Guards the commands that tidelock sends outside of scripts, such as INFO and CONFIG GET. A proxy such as twemproxy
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

type Commands = readonly (readonly string[])[];

/** The server closes the connection when it receives one of the commands, so it wasn't sent on the application's. */
export class ClosesOnCommand extends Error {}

const PROBE_TIMEOUT_MS = 10_000;
const USUAL_COMMANDS: Commands = [
  ['INFO', 'server'],
  ['CONFIG', 'GET', 'appendfsync'],
];

/** The probes that are running or have succeeded, by client. */
const probesByClient = new WeakMap<object, Map<Commands, Promise<void>>>();

/**
 * Returns a function like `send` that rejects, without sending anything, if the server would close the connection.
 * @param commands the commands to try. Guards of one client share their probe if they pass the same array
 */
export function guardDirectCommands(
  client: object,
  send: Send,
  open: OpenProbeConnection,
  commands = USUAL_COMMANDS,
): Send {
  return async (command) => {
    const probes = probesByClient.get(client) ?? new Map<Commands, Promise<void>>();
    probesByClient.set(client, probes);
    const trial = probes.get(commands) ?? probeCommands(open, commands);
    probes.set(commands, trial);
    await trial.catch((error: unknown) => {
      probes.delete(commands);
      throw error;
    });
    return send(command);
  };
}

async function probeCommands(open: OpenProbeConnection, commands: Commands): Promise<void> {
  const closing = new AbortController();
  try {
    // A client that is closed while it connects may never settle.
    const trial = connect(open, closing.signal).then((connection) => tryCommands(connection, commands));
    await Promise.race([whenAborted(AbortSignal.timeout(PROBE_TIMEOUT_MS)), trial]);
  } finally {
    closing.abort();
  }
}

async function tryCommands(connection: ProbeConnection | undefined, commands: Commands): Promise<void> {
  // An error reply, as from an ACL, does no harm.
  await Promise.allSettled([...commands, ['PING']].map((command) => connection?.send(command)));
  if (connection?.isOpen() === false)
    throw new ClosesOnCommand(
      `the server closes the connection when it receives ${commands.map(([name]) => name).join(' or ')}, as a proxy such as twemproxy does`,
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
