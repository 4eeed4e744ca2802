/** Sends scripts through ioredis, iovalkey, or any other object with their `eval` and `evalsha` methods. */
import { SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { currentConnection } from '../transport/connection.ts';
import { hasMethod } from '../transport/has-method.ts';
import { slotOfPrefixedKey } from '../transport/key-slot.ts';
import { BUFFERS_UNSUPPORTED } from '../transport/raw.ts';
import type { Operand, Operands, Transport } from '../transport/sender.ts';
import { isStockMethod } from '../transport/stock-method.ts';
import {
  type CommandOptions,
  commandClassOf,
  createStockEvalsha,
  evalshaFactoryFor,
} from './evalsha-command.ts';

interface Options {
  readonly keyPrefix?: string;
  readonly enableAutoPipelining?: boolean;
  readonly autoPipeliningIgnoredCommands?: readonly string[];
  readonly showFriendlyErrorStack?: boolean;
  readonly stringNumbers?: boolean;
  /** A cluster's options for its nodes. */
  readonly redisOptions?: Options;
}

type ScriptMethodName = `${'eval' | 'evalsha' | 'fcall'}${'' | 'Buffer'}`;

interface Ioredis extends Partial<Record<ScriptMethodName, unknown>> {
  readonly options?: Options;
  /** The addresses of each hash slot's nodes, starting with the master. Only a cluster has this and `connectionPool`. */
  readonly slots?: readonly (readonly string[] | undefined)[];
  readonly connectionPool?: { getInstanceByKey?(address: string | undefined): object | undefined };
  sendCommand(command: object): Promise<unknown>;
  addBuiltinCommand(name: string): void;
}

/** The methods with which ioredis sends a command by its name. */
export interface CallingClient {
  readonly options?: Pick<Options, 'enableAutoPipelining'>;
  pipeline(): { call(...argv: string[]): { exec(): Promise<readonly (readonly [Error | null, unknown])[]> } };
  call(command: string, ...args: string[]): Promise<unknown>;
}

const MAX_ROUTING_KEY_ATTEMPTS = 16 * SLOT_COUNT;

/** @param sharesRequests whether operands are always strings, and the same arrays are sent to several servers */
export function ioredisTransport(given: object, sharesRequests = false): Transport {
  const client = given as Ioredis;
  const throughMethods = withResendsOnReconnect({
    send: createMethodSender(client),
    isWrapped: () => true,
    connectionFor: ([key]) => currentConnection(findMaster(client, key) ?? client),
    findDecodingOption: () =>
      (client.options?.redisOptions ?? client.options)?.stringNumbers ? 'stringNumbers' : undefined,
  });
  const Command = commandClassOf(client);
  const isWrapped = createWrapperCheck(client);
  if (Command === undefined || (sharesRequests && isWrapped('EVALSHA'))) return throughMethods;
  if (client.options?.enableAutoPipelining && !hasMethod(client, 'addBuiltinCommand'))
    return withResendsOnReconnect({ ...throughMethods, isWrapped });
  const dispatch = createDispatcher(client);
  const createEvalsha = evalshaFactoryFor(Command);
  const optionsFor = ({ wantsBuffers }: Operands): CommandOptions => ({
    replyEncoding: wantsBuffers ? null : 'utf8',
    keyPrefix: client.options?.keyPrefix,
    errorStack: client.options?.showFriendlyErrorStack ? new Error() : undefined,
  });
  return {
    ...throughMethods,
    isWrapped,
    send: (command, target, operands) => {
      if (isWrapped(command, operands.wantsBuffers)) return throughMethods.send(command, target, operands);
      const { keys, args } = operands;
      const commandArgs = [target, String(keys.length), ...keys, ...args];
      return dispatch(new Command(command.toLowerCase(), commandArgs, optionsFor(operands)), keys[0]);
    },
    // Locks only check at the start, so that a test's later stub for its own scripts doesn't break them.
    sendCall: (call) =>
      !sharesRequests && isWrapped('EVALSHA', call.wantsBuffers)
        ? throughMethods.sendCall(call)
        : dispatch(createEvalsha(call, client, optionsFor(call), sharesRequests), call.keys[0]),
  };
}

function createWrapperCheck(client: Ioredis): NonNullable<Transport['isWrapped']> {
  const sample = createStockEvalsha(client);
  const isReplaced = (method: unknown) => !isStockMethod(method, sample);
  return (command, wantsBuffers) => {
    if (command === 'FCALL') return isReplaced(wantsBuffers ? client.fcallBuffer : client.fcall);
    return wantsBuffers
      ? isReplaced(client.evalshaBuffer) || isReplaced(client.evalBuffer)
      : isReplaced(client.evalsha) || isReplaced(client.eval);
  };
}

/** Sends a command at once, even with auto-pipelining, where `call` in ioredis 5.0 loses the command's name. */
export async function callOnIoredis(
  client: CallingClient,
  [command = '', ...args]: readonly string[],
): Promise<unknown> {
  if (client.options?.enableAutoPipelining !== true) return client.call(command, ...args);
  const [[error, reply] = []] = await client
    .pipeline()
    .call(command, ...args)
    .exec();
  if (error) throw error;
  return reply;
}

/** Assumes that a wrapped or unknown client resends its unanswered commands after a reconnect, as ioredis does. */
function withResendsOnReconnect(transport: Transport): Transport & Required<Pick<Transport, 'sendCall'>> {
  return {
    ...transport,
    sendCall: (call) => {
      const connection = transport.connectionFor(call.keys);
      return call.sendThrough(transport).catch((error: unknown) => {
        call.mayHaveRun ||= transport.connectionFor(call.keys) !== connection;
        throw error;
      });
    },
  };
}

function createMethodSender(client: object): Transport['send'] {
  const methods = client as Record<string, ((...args: readonly unknown[]) => unknown) | undefined>;
  return (command, target, { keys, args, wantsBuffers }) => {
    const name = command.toLowerCase() + (wantsBuffers ? 'Buffer' : '');
    if (!hasMethod(client, name))
      throw new TypeError(wantsBuffers ? BUFFERS_UNSUPPORTED : `the client has no ${name}() method`);
    const keyCount = command === 'FCALL' ? String(keys.length) : keys.length;
    return Promise.resolve(methods[name]?.(target, keyCount, ...keys, ...args));
  };
}

/**
 * Returns a function that passes a command object to the client.
 *
 * With auto-pipelining, the command must join the application's pipeline, or it would overtake the commands in there. A
 * method made by `addBuiltinCommand(name)` calls `pipeline[name]`, so one that is named `sendCommand` does just that. It is
 * added to a scratch object, which leaves the client unchanged. A cluster picks the pipeline by that method's first argument
 * as a string, so the command converts to its key. (For `evalsha()`, iovalkey and ioredis up to 5.10 hash the SHA1.)
 */
function createDispatcher(
  client: Ioredis,
): (command: { readonly name: string }, key?: Operand) => Promise<unknown> {
  if (!client.options?.enableAutoPipelining) return (command) => client.sendCommand(command);
  const scratch = { addedBuiltinSet: new Set(), sendCommand: client.sendCommand };
  client.addBuiltinCommand.call(scratch, 'sendCommand');
  return (command, key = '') => {
    if (client.options?.autoPipeliningIgnoredCommands?.includes(command.name))
      return client.sendCommand(command);
    if (client.slots !== undefined) command.toString = () => toRoutingKey(client, key);
    return scratch.sendCommand.call(client, command);
  };
}

/** Decoding a binary key could change its hash slot, so this finds a string that belongs to the same nodes. */
function toRoutingKey(cluster: Ioredis, key: Operand): string {
  if (typeof key === 'string') return key;
  const nodesOf = (each: Operand) => String(cluster.slots?.[slotOfPrefixedKey(cluster, each)]);
  const nodes = nodesOf(key);
  for (let i = 0; i < MAX_ROUTING_KEY_ATTEMPTS; i++) if (nodesOf(String(i)) === nodes) return String(i);
  return String(key);
}

/** Returns the client of a key's master, or undefined if this isn't a cluster or it hasn't discovered its nodes yet. */
function findMaster(client: Ioredis, key: Operand | undefined): object | undefined {
  if (key === undefined) return undefined;
  return client.connectionPool?.getInstanceByKey?.(client.slots?.[slotOfPrefixedKey(client, key)]?.[0]);
}
