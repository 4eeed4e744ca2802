/** Sends scripts through node-redis 4 and later: a single client, a pool, a Sentinel client or a cluster. */

import { type Connection, currentConnection } from '../transport/connection.ts';
import { hasMethod } from '../transport/has-method.ts';
import { slotOfPrefixedKey } from '../transport/key-slot.ts';
import { BUFFERS_UNSUPPORTED, toRawCommand } from '../transport/raw.ts';
import type { Operand, ScriptCommand, Transport } from '../transport/sender.ts';
import { isStockMethod } from '../transport/stock-method.ts';

interface CommandOptions {
  readonly typeMapping?: Readonly<Record<number, unknown>>;
}

type ScriptMethod = (target: string, options: { keys: Operand[]; arguments: Operand[] }) => Promise<unknown>;

/** The members of all kinds of client. Each kind has only some of them. */
interface NodeRedis extends Record<(typeof METHODS)[keyof typeof METHODS], ScriptMethod> {
  /** Sentinel clients and their leases have this getter, and the other kinds have `_commandOptions`. */
  readonly commandOptions?: CommandOptions;
  readonly _commandOptions?: CommandOptions;
  sendCommand(...given: readonly unknown[]): Promise<unknown>;
  withTypeMapping(types: CommandOptions['typeMapping']): NodeRedis;
  /** Lends one of a pool's clients. */
  execute(use: (client: NodeRedis) => Promise<unknown>): Promise<unknown>;
  /** The same for a Sentinel client or lease. It is internal, and calls `use` again if the connection is lost. */
  _execute(isReadonly: boolean, use: (client: NodeRedis) => Promise<unknown>): Promise<unknown>;
  getSlotMaster(slot: number): ClusterNode;
}

export interface ClusterNode {
  /** Undefined or a promise until the cluster has connected to the node. */
  readonly client?: object;
}

/** Calls `send` with the client, or with a view of it that has other command options. */
export type WithView = <Client extends object>(
  client: Client,
  send: (view: Client) => Promise<unknown>,
) => Promise<unknown>;

const METHODS = { EVAL: 'eval', EVALSHA: 'evalSha', FCALL: 'fCall' } as const;
/** The RESP type bytes `$`, `+` and `:`, which are the keys of a type mapping. */
const [BULK, STATUS, INTEGER] = [36, 43, 58];
const BUFFER_MAPPING = { [BULK]: Buffer, [STATUS]: Buffer };

interface Hooks {
  readonly withView?: WithView;
  /** Receives the single client that a pool or a Sentinel client has picked for a call. */
  readonly onBorrow?: (single: object) => void;
}

export function nodeRedisTransport(given: object, hooks: Hooks = {}): Transport {
  const { withView = (each, send) => send(each), onBorrow = () => {} } = hooks;
  const client = given as NodeRedis;
  const root = unwrapView(client);
  const transport: Transport = {
    send: (...command) => withView(client, (view) => sendOn(view, command)),
    connectionFor: () => currentConnection(root),
    isWrapped: (command) => isWrapped(client, command),
    findDecodingOption: (wantsBuffers) => findMappingOption(typeMappingOf(client), wantsBuffers),
  };
  if (isCluster(client))
    return {
      ...transport,
      connectionFor: ([key]) => findNodeConnection(client, key) ?? currentConnection(root),
    };
  if (isVersion4(client)) return transport;
  if (isPool(client) || hasMethod(root, '_execute'))
    return withBorrowing(transport, client, { withView, onBorrow });
  return { ...transport, hidesResends: isSentinel(client) || isSentinelLease(client) };
}

/** Version 4 replaces every method itself in legacy mode, and its first releases have no `fCall`. */
function isWrapped(client: NodeRedis, command: ScriptCommand): boolean {
  if (promiseApiOf(client) !== client) return false;
  const method = client[METHODS[command]] ?? client.evalSha;
  return !isStockMethod(method, Object.getPrototypeOf(client)?.EVALSHA);
}

/**
 * Adapts a pool or a Sentinel client, which picks one of its single clients for each command. Only that client can tell
 * whether it has reconnected.
 */
function withBorrowing(
  transport: Transport,
  owner: NodeRedis,
  { withView, onBorrow }: Required<Hooks>,
): Transport {
  let typeMapping = typeMappingOf(owner);
  const borrow: NonNullable<Transport['borrow']> = (use) =>
    // A wrapper's methods may be bound to the client, and would then pick another connection.
    withView(isWrapped(owner, 'EVALSHA') ? (unwrapView(owner) as NodeRedis) : owner, (view) => {
      const lend = (single: NodeRedis) => {
        onBorrow(unwrapView(single));
        typeMapping ??= typeMappingOf(single);
        const send: Transport['send'] = (...command) => sendOn(view, command, single);
        return use({ send, connectionFor: () => currentConnection(unwrapView(single)) }, single);
      };
      return isPool(owner) ? owner.execute(lend) : (unwrapView(owner) as NodeRedis)._execute(false, lend);
    });
  return {
    ...transport,
    connectionFor: () => undefined,
    borrow,
    get hidesResends() {
      return !isPool(owner) && isWrapped(owner, 'EVALSHA');
    },
    sendCall: (call) => {
      if (isWrapped(owner, 'EVALSHA')) return call.sendThrough(transport);
      let attempts = 0;
      return borrow((borrowed) => {
        call.mayHaveRun ||= attempts++ > 0;
        return call.sendThrough(borrowed);
      });
    },
    findDecodingOption: (wantsBuffers) => findMappingOption(typeMapping, wantsBuffers),
  };
}

/** Returns a view that sends on one of the owner's single clients. Those lack the owner's options, such as `keyPrefix`. */
function pinTo(single: NodeRedis, owner: NodeRedis): NodeRedis {
  type Use = (client: NodeRedis) => unknown;
  if (isPool(owner)) return Object.create(owner, { execute: { value: (use: Use) => use(single) } });
  const root = Object.create(unwrapView(owner), {
    _execute: { value: (_: boolean, use: Use) => use(single) },
  });
  return Object.create(owner, { _self: { value: root }, commandOptions: { value: owner.commandOptions } });
}

function sendOn(
  client: NodeRedis,
  [command, target, operands]: Parameters<Transport['send']>,
  borrowed?: NodeRedis,
): Promise<unknown> {
  const { keys, args, wantsBuffers = false } = operands;
  // In version 4, the methods send a script to a random node of a cluster, and the first releases have no `fCall`.
  if (isVersion4(client) && (wantsBuffers || command === 'FCALL' || isCluster(client))) {
    if (wantsBuffers && !hasMethod(client, 'sendCommand')) throw new TypeError(BUFFERS_UNSUPPORTED);
    const route = isCluster(client) ? [keys[0], false] : [];
    return promiseApiOf(client).sendCommand(...route, toRawCommand(command, target, operands), {
      returnBuffers: wantsBuffers,
    });
  }
  const view = wantsBuffers ? withBufferReplies(client) : promiseApiOf(client);
  const sender = borrowed === undefined ? view : pinTo(borrowed, view);
  return Promise.resolve(sender[METHODS[command]](target, { keys: [...keys], arguments: [...args] }));
}

/** In version 5, `withTypeMapping` changes a Sentinel client itself, and has no effect on a lease. */
function withBufferReplies(client: NodeRedis): NodeRedis {
  if (!('commandOptions' in client)) return client.withTypeMapping(BUFFER_MAPPING);
  const options = { value: { ...client.commandOptions, typeMapping: BUFFER_MAPPING } };
  return Object.create(client, { commandOptions: options, _commandOptions: options });
}

function typeMappingOf({ commandOptions, _commandOptions }: NodeRedis): CommandOptions['typeMapping'] {
  return (commandOptions ?? _commandOptions)?.typeMapping;
}

/** A call for Buffers replaces the client's type mapping. */
function findMappingOption(
  mapping: CommandOptions['typeMapping'],
  wantsBuffers: boolean,
): string | undefined {
  if (!mapping || wantsBuffers) return undefined;
  const changesTypes = mapping[INTEGER] === String || mapping[BULK] === Buffer || mapping[STATUS] === Buffer;
  return changesTypes ? 'typeMapping' : undefined;
}

function findNodeConnection(cluster: NodeRedis, key: Operand | undefined): Connection | undefined {
  if (key === undefined) return undefined;
  try {
    return connectionOfNode(cluster.getSlotMaster(slotOfPrefixedKey(cluster, key)));
  } catch {
    // The cluster doesn't know the slot's master. It reports that itself when it receives the command.
    return undefined;
  }
}

export function connectionOfNode(node: ClusterNode): Connection {
  return currentConnection(unwrapView(node.client ?? node));
}

/** Returns the client whose queue and connection a view shares. `withTypeMapping`, for example, returns a view. */
export function unwrapView(client: object): object {
  const { _self } = client as { readonly _self?: unknown };
  return typeof _self === 'object' && _self !== null ? _self : client;
}

/** Returns the object whose commands return promises. Outside version 4's legacy mode, even reading `v4` throws. */
export function promiseApiOf<Client extends object>(client: Client): Client {
  const legacy = client as { readonly options?: { readonly legacyMode?: boolean }; readonly v4?: Client };
  return legacy.options?.legacyMode === true ? (legacy.v4 ?? client) : client;
}

export const isCluster = (client: object): boolean => hasMethod(client, 'getSlotMaster');
export const isSentinel = (client: object): boolean => hasMethod(client, 'getMasterNode');
export const isSentinelLease = (client: object): boolean =>
  hasMethod(client, 'release') && 'commandOptions' in client;
export const isPool = (client: object): boolean => hasMethod(client, 'execute');
/** Every kind of client has had type mappings since version 5. */
export const isVersion4 = (client: object): boolean => !hasMethod(client, 'withTypeMapping');
