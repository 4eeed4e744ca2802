/**
 * A minimal stand-in for an ioredis client, which published libraries get at the `port` level. It has the methods that
 * lock libraries call, accepts arrays and callbacks as ioredis does, and sends one message per call.
 */
import { commandTable } from '../../../embedded/commands/table.ts';
import type { SendingCall } from '../history/recorder.ts';
import type { PortConnection } from './port-connection.ts';

type Callback = (error: unknown, reply?: unknown) => void;
type Argument = string | number | Uint8Array;

/** Client methods that aren't Redis commands, and do nothing here. */
const NO_OP_METHODS = ['on', 'once', 'off', 'removeListener', 'setMaxListeners', 'disconnect'] as const;

/** The commands that lock libraries send. */
const LOCK_LIBRARY_COMMANDS = [
  ...[
    'eval',
    'evalsha',
    'script',
    'set',
    'get',
    'del',
    'exists',
    'expire',
    'pexpire',
    'ttl',
    'pttl',
    'time',
    'ping',
  ],
  ...['setnx', 'setex', 'psetex', 'getset', 'getdel', 'unlink', 'expireat', 'pexpireat'],
  ...['incr', 'zadd', 'zrem', 'zcard', 'zrank', 'zrange', 'zremrangebyscore', 'publish'],
];

/** The methods of ioredis, without their variants for Buffers and streams. Most need the `socket` level. */
const IOREDIS_METHODS = new Set([
  ...commandTable.declaredNames,
  'pipeline',
  'call',
  'duplicate',
  'sendCommand',
]);
const ON_MISSING_METHOD = Symbol('onMissingMethod');

/**
 * Reports each lookup of a missing method, because a lock may catch the TypeError. The method is still undefined, so a
 * library can probe for it, and an adapter can supply it.
 */
const CLIENT_PROTOTYPE = new Proxy(
  {},
  {
    get(target, name, client) {
      if (typeof name === 'string' && IOREDIS_METHODS.has(name.replace(/(Buffer)?(Stream)?$/, '')))
        client[ON_MISSING_METHOD]?.(name);
      return Reflect.get(target, name, client);
    },
  },
);

/** A call's description in the history is shortened if it is longer than this. */
const MAX_DESCRIPTION_LENGTH = 200;
/** The part of a script that remains in a shortened description. */
const SHORT_SCRIPT_LENGTH = 60;

/**
 * Creates a client.
 * @param sender returns the client and call that the process is currently acting for
 */
export function createPortClient(
  connection: PortConnection,
  sender: () => SendingCall,
  onMissingMethod: (name: string) => void,
): object {
  const send = (name: string, given: readonly unknown[]): unknown => {
    const callback = given.at(-1);
    const hasCallback = typeof callback === 'function';
    const args: Argument[] = [];
    flattenArguments(args, hasCallback ? given.slice(0, -1) : given);
    const promise = sendCommand(connection, sender(), name, args);
    if (!hasCallback) return promise;
    // Discard the callback's return value, so that a promise it returns isn't chained to ours.
    promise.then(
      (reply) => void (callback as Callback)(null, reply),
      (error: unknown) => void (callback as Callback)(error),
    );
    return undefined;
  };
  const client: Record<string, unknown> = {
    [ON_MISSING_METHOD]: onMissingMethod,
    status: 'ready',
    options: {},
    quit: () => Promise.resolve('OK'),
    defineCommand: (name: string, { lua, numberOfKeys }: ScriptDefinition) => {
      client[name] = (...given: readonly unknown[]) =>
        send('eval', numberOfKeys === undefined ? [lua, ...given] : [lua, numberOfKeys, ...given]);
    },
  };
  for (const name of NO_OP_METHODS) client[name] = () => client;
  for (const name of LOCK_LIBRARY_COMMANDS)
    client[name] = (...given: readonly unknown[]) => send(name, given);
  return Object.setPrototypeOf(client, CLIENT_PROTOTYPE);
}

/** The second argument of ioredis's `defineCommand`. */
interface ScriptDefinition {
  readonly lua: string;
  readonly numberOfKeys?: number;
}

function sendCommand(
  connection: PortConnection,
  sender: SendingCall,
  name: string,
  args: readonly Argument[],
): Promise<unknown> {
  return connection.sendCall({
    describeRequest: () => describeRequest(name, args),
    execute: () => connection.server.runOnMaster(sender, (engine) => engine.call(name, ...args)),
    isSynchronous: true,
    describeReply: (result) => JSON.stringify(result ?? null).slice(0, MAX_DESCRIPTION_LENGTH),
  });
}

/** Shortens only the script of a long EVAL, because its keys and arguments explain a violation. */
function describeRequest(name: string, args: readonly Argument[]): string {
  const format = (words: readonly Argument[]) => words.map(String).join(' ').replace(/\s+/g, ' ');
  const text = format([name, ...args]);
  if (name !== 'eval' || text.length <= MAX_DESCRIPTION_LENGTH) return text.slice(0, MAX_DESCRIPTION_LENGTH);
  const script = format(args.slice(0, 1)).trim();
  const short = script.length > SHORT_SCRIPT_LENGTH ? `${script.slice(0, SHORT_SCRIPT_LENGTH)}…` : script;
  return format([name, short, ...args.slice(1)]);
}

/**
 * Flattens nested arrays, and converts other values to strings, as ioredis does. `Array.flat` is avoided because it took a
 * sixteenth of a run's time.
 */
function flattenArguments(args: Argument[], given: readonly unknown[]): void {
  for (const arg of given) {
    if (Array.isArray(arg)) flattenArguments(args, arg);
    else if (typeof arg === 'string' || typeof arg === 'number' || ArrayBuffer.isView(arg))
      args.push(arg as Argument);
    else args.push(String(arg ?? ''));
  }
}
