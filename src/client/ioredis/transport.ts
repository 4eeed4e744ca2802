/** Sends scripts through ioredis, iovalkey, or any other object with their `eval` and `evalsha` methods. */

import { SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { type Connection, currentConnection } from '../transport/connection.ts';
import { hasMethod } from '../transport/has-method.ts';
import { slotOf } from '../transport/key-slot.ts';
import { BUFFERS_UNSUPPORTED } from '../transport/raw.ts';
import type { Operand, Operands, Transport } from '../transport/sender.ts';
import { evalshaFactoryFor } from './evalsha-command.ts';
import { type CommandOptions, commandClassOf, createPipelinedSend, findNodeClient } from './internals.ts';
import type { ReplyOptions } from './string-numbers.ts';
import { findStringNumbers } from './string-numbers.ts';
import { createMethodChecks, identityOf } from './wrapper.ts';

interface Options extends ReplyOptions {
  readonly keyPrefix?: string;
  readonly enableAutoPipelining?: boolean;
  readonly autoPipeliningIgnoredCommands?: readonly string[];
  readonly showFriendlyErrorStack?: boolean;
  /** A cluster's options for its nodes. */
  readonly redisOptions?: Options;
}

interface Ioredis {
  readonly options?: Options;
  /** The addresses of each hash slot's nodes, starting with the master. Only a cluster has them. */
  readonly slots?: readonly (readonly string[] | undefined)[];
  sendCommand(command: object): Promise<unknown>;
}

/** The methods with which ioredis sends a command by its name. */
export interface CallingClient {
  readonly options?: Pick<Options, 'enableAutoPipelining'>;
  pipeline(): { call(...argv: string[]): { exec(): Promise<readonly (readonly [Error | null, unknown])[]> } };
  call(command: string, ...args: string[]): Promise<unknown>;
}

type Dispatch = (command: { readonly name: string }, key?: Operand) => Promise<unknown>;

const MAX_ROUTING_KEY_ATTEMPTS = 16 * SLOT_COUNT;

/** @param sharesRequests whether operands are always strings, and the same arrays are sent to several servers */
export function ioredisTransport(given: object, sharesRequests = false): Transport {
  const client = given as Ioredis;
  const { isStock, isForwarded } = createMethodChecks(client);
  const throughMethods = withResendsOnReconnect({
    send: createMethodSender(client),
    isWrapped: (command, wantsBuffers) => !isForwarded(command, wantsBuffers),
    connectionFor: ([key]) => connectionOf(client, key),
    findDecodingOption: () => findStringNumbers(client.options?.redisOptions ?? client.options),
  });
  const Command = commandClassOf(client);
  const dispatch = createDispatcher(client);
  if (Command === undefined || dispatch === undefined || (sharesRequests && !isStock('EVALSHA')))
    return throughMethods;
  const createEvalsha = evalshaFactoryFor(Command);
  const optionsFor = ({ wantsBuffers }: Operands): CommandOptions => ({
    replyEncoding: wantsBuffers ? null : 'utf8',
    keyPrefix: client.options?.keyPrefix,
    errorStack: client.options?.showFriendlyErrorStack ? new Error() : undefined,
  });
  return {
    ...throughMethods,
    send: (command, target, operands) => {
      if (!isStock(command, operands.wantsBuffers)) return throughMethods.send(command, target, operands);
      const { keys, args } = operands;
      const commandArgs = [target, String(keys.length), ...keys, ...args];
      return dispatch(new Command(command.toLowerCase(), commandArgs, optionsFor(operands)), keys[0]);
    },
    // Locks only check at the start, so that a test's later stub for its own scripts doesn't break them.
    sendCall: (call) =>
      !sharesRequests && !isStock('EVALSHA', call.wantsBuffers)
        ? throughMethods.sendCall(call)
        : dispatch(createEvalsha(call, client, optionsFor(call), sharesRequests), call.keys[0]),
  };
}

/** On a cluster that has discovered its nodes, this is the connection to the key's master. */
function connectionOf(client: Ioredis, key: Operand | undefined): Connection {
  const master =
    key === undefined || client.slots === undefined
      ? undefined
      : findNodeClient(client, nodesOf(client, key)?.[0]);
  return master === undefined ? currentConnection(client, identityOf(client)) : currentConnection(master);
}

function nodesOf(cluster: Ioredis, key: Operand): readonly string[] | undefined {
  return cluster.slots?.[slotOf(key, cluster.options?.keyPrefix)];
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
 * Returns a function that passes a command object to the client, or undefined if that isn't possible.
 *
 * With auto-pipelining, the command must join the application's pipeline, or it would overtake the commands in there. A
 * cluster picks the pipeline by the first argument as a string, so the command converts to its key. (For `evalsha()`,
 * iovalkey and ioredis up to 5.10 hash the SHA1.)
 */
function createDispatcher(client: Ioredis): Dispatch | undefined {
  if (!client.options?.enableAutoPipelining) return (command) => client.sendCommand(command);
  const sendPipelined = createPipelinedSend(client);
  if (sendPipelined === undefined) return undefined;
  return (command, key = '') => {
    if (client.options?.autoPipeliningIgnoredCommands?.includes(command.name))
      return client.sendCommand(command);
    if (client.slots !== undefined) command.toString = () => toRoutingKey(client, key);
    return sendPipelined.call(client, command);
  };
}

/** Decoding a binary key could change its hash slot, so this finds a string that belongs to the same nodes. */
function toRoutingKey(cluster: Ioredis, key: Operand): string {
  if (typeof key === 'string') return key;
  const nodes = String(nodesOf(cluster, key));
  for (let i = 0; i < MAX_ROUTING_KEY_ATTEMPTS; i++)
    if (String(nodesOf(cluster, String(i))) === nodes) return String(i);
  return String(key);
}
