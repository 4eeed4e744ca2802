/**
 * The only file that uses the undocumented members of ioredis and iovalkey. Any release may rename them, so each function
 * checks what it finds, and says what happens without it. None of them decides who holds a lock.
 */
import { hasMethod } from '../transport/has-method.ts';
import type { Operand } from '../transport/sender.ts';

interface Internals {
  createBuiltinCommand?(name: string): { readonly string?: EvalshaMethod } | undefined;
  addBuiltinCommand?(name: string): void;
  readonly connectionPool?: { getInstanceByKey?(address: string | undefined): object | undefined };
  readonly offlineQueue?: Partial<OfflineQueue> | null;
  /** The unanswered commands of the current connection, and those that are to be resent from the previous one. */
  readonly commandQueue?: unknown;
  readonly prevCommandQueue?: unknown;
  /** On a pipeline: how many of its MULTI commands have no EXEC yet. */
  readonly _transactions?: unknown;
  readonly condition?: { readonly select?: unknown } | null;
  readonly manuallyClosing?: unknown;
  reconnectTimeout?: unknown;
  readonly stream?: {
    readonly errored?: unknown;
    readonly remoteAddress?: string;
    readonly remotePort?: number;
    /** The host name that Node has resolved, if it wasn't given an IP address. */
    readonly _host?: string | null;
  };
}

type EvalshaMethod = (this: object, sha1: string, keyCount: number) => unknown;
type SendCommand = (this: object, command: object) => Promise<unknown>;

export interface CommandOptions {
  readonly replyEncoding: 'utf8' | null;
  readonly keyPrefix?: string | undefined;
  readonly errorStack?: Error | undefined;
}

/** The command class, which evalsha-command.ts extends. */
export type CommandClass = new (
  name: string,
  args: readonly Operand[],
  options?: CommandOptions,
) => {
  readonly name: string;
  args: readonly Operand[];
  reject: (error: Error) => void;
  toWritable(socket?: object): string | Buffer;
  transformReply(reply: unknown): unknown;
};

/** A double-ended queue of the commands that wait for a connection. */
interface OfflineQueue {
  readonly length: number;
  peekBack(): unknown;
  shift(): unknown;
  push(item: unknown): unknown;
}

export interface QueuedCommand {
  readonly name?: unknown;
  reject(error: Error): void;
}

const internalsOf = (client: object): Internals => client;

/**
 * Returns a new copy of the library's `evalsha` method. Without `createBuiltinCommand`, the client's methods count as
 * wrapped: a script is sent as EVALSHA first, and repeated after NOSCRIPT.
 */
export function createStockEvalsha(client: object): EvalshaMethod | undefined {
  // Prefer the prototype, so that a wrapper doesn't see the call. An empty Proxy has none of the client's.
  const prototype = Object.getPrototypeOf(client);
  const owner = hasMethod(prototype, 'createBuiltinCommand') ? prototype : client;
  return internalsOf(owner).createBuiltinCommand?.('evalsha')?.string;
}

/**
 * Finds the command class, by capturing the command object that the client would send for EVALSHA. Without `args`,
 * `toWritable` or `transformReply`, scripts go through the client's methods, which is slower.
 */
export function commandClassOf(client: object): CommandClass | undefined {
  let sent: { readonly args?: unknown } = {};
  const sendCommand = (command: object) => {
    sent = command;
  };
  try {
    createStockEvalsha(client)?.call({ sendCommand, options: {} }, '', 0);
  } catch {
    // The method needs more of a client than this stand-in has.
    return undefined;
  }
  const isUsable =
    Array.isArray(sent.args) && hasMethod(sent, 'toWritable') && hasMethod(sent, 'transformReply');
  return isUsable ? (sent.constructor as CommandClass) : undefined;
}

/**
 * Returns a method that adds a command object to the client's auto-pipeline. Without `addBuiltinCommand` or
 * `addedBuiltinSet`, scripts go through the client's methods.
 *
 * A method made by `addBuiltinCommand(name)` calls `pipeline[name]`, so one that is named `sendCommand` does just that. It is
 * added to a scratch object, which leaves the client unchanged.
 */
export function createPipelinedSend(client: object): SendCommand | undefined {
  const scratch: { addedBuiltinSet: Set<string>; sendCommand?: SendCommand } = { addedBuiltinSet: new Set() };
  try {
    // A wrapper may have bound the client's own method, which would then replace the client's `sendCommand`.
    internalsOf(Object.getPrototypeOf(client)).addBuiltinCommand?.call(scratch, 'sendCommand');
  } catch {
    return undefined;
  }
  return scratch.sendCommand;
}

/**
 * Whether the client supports sharded pub/sub, as ioredis does from 5.3. Older versions send SSUBSCRIBE as an ordinary
 * command, and mistake its messages for invalid replies. Without `checkFlag`, waiters use plain pub/sub.
 */
export function supportsShardedPubSub(client: object): boolean {
  const Command = commandClassOf(client) as
    | { checkFlag?(flag: string, command: string): boolean }
    | undefined;
  return Command?.checkFlag?.('ENTER_SUBSCRIBER_MODE', 'ssubscribe') === true;
}

/**
 * Returns a cluster's client for one node. Without `connectionPool`, a function or a wrapped script is only sent ahead to
 * one node, and the others get it when they report that it is missing.
 */
export function findNodeClient(cluster: object, address: string | undefined): object | undefined {
  return internalsOf(cluster).connectionPool?.getInstanceByKey?.(address);
}

/** Without `offlineQueue`, closing the locks leaves their requests in it, and `quit()` waits for a reconnect. */
export function offlineQueueOf(client: object): OfflineQueue | undefined {
  const queue = internalsOf(client).offlineQueue;
  const hasMethods = ['peekBack', 'shift', 'push'].every((method) => hasMethod(queue, method));
  return hasMethods && typeof queue?.length === 'number' ? (queue as OfflineQueue) : undefined;
}

/** Runs twice for every request, so it doesn't check the queue's type. */
export function offlineQueueLengthOf(client: object): number {
  return internalsOf(client).offlineQueue?.length ?? 0;
}

/** Returns the command of an item in the offline queue. */
export function queuedCommandOf(item: unknown): QueuedCommand | undefined {
  const command = (item as { readonly command?: unknown } | null | undefined)?.command;
  return hasMethod(command, 'reject') ? (command as QueuedCommand) : undefined;
}

/**
 * Whether the client's unanswered commands leave a transaction open, so that its next command would join it. Without the
 * queues, a function library that is sent after a reconnect can add a reply to that transaction.
 */
export function hasPendingMulti(client: object): boolean {
  const { commandQueue, prevCommandQueue, offlineQueue } = internalsOf(client);
  const names = [commandQueue, prevCommandQueue, offlineQueue]
    .flatMap((queue) => (hasMethod(queue, 'toArray') ? (queue as { toArray(): unknown[] }).toArray() : []))
    .map((item) => String(queuedCommandOf(item)?.name).toUpperCase());
  return names.findLast((name) => ['MULTI', 'EXEC', 'DISCARD'].includes(name)) === 'MULTI';
}

/** Whether a pipeline has a MULTI of its own. Without `_transactions`, it gets a function library in fewer cases. */
export function isTransaction(pipeline: object): boolean {
  return Number(internalsOf(pipeline)._transactions) > 0;
}

/** Without `condition`, the locks can't follow a planned failover, and fail with READONLY until the client reconnects. */
export function selectedDatabaseOf(client: object): number | undefined {
  const db = internalsOf(client).condition?.select;
  return typeof db === 'number' ? db : undefined;
}

/** Without `manuallyClosing`, calls on a client that was closed during an outage wait for their timeout. */
export function isManuallyClosing(client: object): boolean {
  return internalsOf(client).manuallyClosing === true;
}

/**
 * Cancels the timer for the client's next attempt to connect, and returns whether there was one. Without
 * `reconnectTimeout`, calls wait for the client's back-off.
 */
export function cancelReconnectTimer(client: object): boolean {
  const internals = internalsOf(client);
  // An empty Proxy that only forwards reads would swallow what `connect` assigns, and the client would never reconnect.
  if (!Object.hasOwn(client, 'reconnectTimeout') || !isTimer(internals.reconnectTimeout)) return false;
  // The client has used the global function, which a test may have faked.
  clearTimeout(internals.reconnectTimeout);
  internals.reconnectTimeout = null;
  return true;
}

/** Node's timers are objects, and those of browsers and of some fake clocks are numbers. */
function isTimer(value: unknown): value is NodeJS.Timeout {
  return typeof value === 'number' || hasMethod(value, 'unref');
}

/**
 * Returns the client's socket. Without `stream`, an error may not name the reason for an outage, and `waitForDisk` refuses
 * every lock, because it can't tell whether the connection has been replaced.
 */
export function socketOf(client: object): Internals['stream'] {
  return internalsOf(client).stream;
}

/**
 * Returns the address of a client's server, by name if it has one, because TLS verifies that. Without `stream`, a Sentinel
 * client can't pause the master that it has left.
 */
export function serverAddressOf(
  client: object,
): { readonly host: string; readonly port: number } | undefined {
  const socket = socketOf(client);
  const [host, port] = [socket?._host ?? socket?.remoteAddress, socket?.remotePort];
  return host === undefined || port === undefined ? undefined : { host, port };
}

/** Returns a cluster's first startup node. Without `startupNodes`, messages call the cluster `instance-1`. */
export function firstStartupNodeOf(cluster: object): unknown {
  return (cluster as { readonly startupNodes?: readonly unknown[] }).startupNodes?.[0];
}
