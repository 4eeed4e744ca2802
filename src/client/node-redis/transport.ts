/** Sends scripts through node-redis 4 and later: a single client, a pool, a Sentinel client or a cluster. */

import { type Connection, currentConnection } from '../transport/connection.ts';
import { hasMethod } from '../transport/has-method.ts';
import { slotOf } from '../transport/key-slot.ts';
import { BUFFERS_UNSUPPORTED, toRawCommand } from '../transport/raw.ts';
import type { DecodingOption, Operand, ScriptCommand, Transport } from '../transport/sender.ts';
import { isStockMethod } from '../transport/stock-method.ts';
import {
  type CommandOptions,
  commandOptionsOf,
  hidesItsClient,
  lendsClients,
  optionsOf,
  pinTo,
  unwrapView,
  withSingleClient,
  withTypeMapping,
} from './internals.ts';
import { isCluster, isPool, isSentinel, isSentinelLease, isVersion4, promiseApiOf } from './kind.ts';

type ScriptMethod = (target: string, options: { keys: Operand[]; arguments: Operand[] }) => Promise<unknown>;

/** The members of all kinds of client. Each kind has only some of them. */
interface NodeRedis extends Record<(typeof METHODS)[keyof typeof METHODS], ScriptMethod> {
  readonly isOpen?: boolean;
  sendCommand(...given: readonly unknown[]): Promise<unknown>;
  withTypeMapping(mapping: object): NodeRedis;
  getSlotMaster(slot: number): ClusterNode;
}

export interface ClusterNode {
  /** Undefined or a promise until the cluster has connected to the node. */
  readonly client?: object;
}

/** Calls `send` with the client, or with a view of it that has other command options. */
type WithView = <Client extends object>(
  client: Client,
  send: (view: Client) => Promise<unknown>,
) => Promise<unknown>;

const METHODS = { EVAL: 'eval', EVALSHA: 'evalSha', FCALL: 'fCall' } as const;
/** The RESP type bytes `$`, `+` and `=`, which are the keys of a type mapping. */
const [BULK, STATUS, VERBATIM] = [36, 43, 61];
const BUFFER_MAPPING = { [BULK]: Buffer, [STATUS]: Buffer, [VERBATIM]: Buffer };
/** A call for Buffers replaces the client's mapping, so it leaves nothing else to undo. */
const TYPE_MAPPING: DecodingOption = { restoreString: (text) => text };

interface Hooks {
  readonly withView?: WithView;
  /** Receives the single client that a pool, a Sentinel client or a cluster picks for a call. */
  readonly onBorrow?: (single: object) => void;
}

const withoutView: WithView = (client, send) => send(client);

export function nodeRedisTransport(given: object, hooks: Hooks = {}): Transport {
  const { withView = withoutView } = hooks;
  const client = given as NodeRedis;
  const ownConnection = () => currentConnection(unwrapView(client));
  const transport: Transport = {
    send: (...command) => withView(client, (view) => sendOn(view, command)),
    connectionFor: ownConnection,
    isWrapped: (command) => isWrapped(client, command),
    findDecodingOption: () => findMappingOption(commandOptionsOf(client).typeMapping),
  };
  if (isCluster(client))
    return {
      ...transport,
      findDecodingOption: () =>
        transport.findDecodingOption?.() ??
        findMappingOption(optionsOf(client)?.defaults?.commandOptions?.typeMapping),
      connectionFor: ([key]) => findNodeConnection(client, key, hooks) ?? ownConnection(),
    };
  if (lendsClients(client) && !hidesItsClient(client)) return withBorrowing(transport, client, hooks);
  return { ...transport, hidesResends: isSentinel(client) || isSentinelLease(client) };
}

/**
 * Whether the application supplies a command's method. Version 4 replaces every method itself in legacy mode, and its first
 * releases have no `fCall`.
 */
export function isWrapped(given: object, command: ScriptCommand): boolean {
  const client = given as NodeRedis;
  if (promiseApiOf(client) !== client) return false;
  const method = client[METHODS[command]] ?? client.evalSha;
  return !isStockMethod(method, Object.getPrototypeOf(client)?.EVALSHA);
}

/**
 * Adapts a pool or a Sentinel client, which picks one of its single clients for each command. Only that client can tell
 * whether it has reconnected.
 */
function withBorrowing(transport: Transport, owner: NodeRedis, hooks: Hooks): Transport {
  const { withView = withoutView, onBorrow } = hooks;
  // The single clients may have a mapping of their own, which is unknown until one has been borrowed.
  let typeMapping = commandOptionsOf(owner).typeMapping;
  let pendingOption: Promise<DecodingOption | undefined> | undefined;
  const borrow: NonNullable<Transport['borrow']> = (use) => {
    // A wrapper's methods may be bound to the client, and would then pick another connection.
    const lender = isWrapped(owner, 'EVALSHA') ? unwrapView(owner) : owner;
    return withView(lender, (view) =>
      withSingleClient(lender, (single: object) => {
        onBorrow?.(unwrapView(single));
        typeMapping ??= commandOptionsOf(single).typeMapping ?? {};
        const send: Transport['send'] = (...command) => sendOn(view, command, single);
        return use({ send, connectionFor: () => currentConnection(unwrapView(single)) }, single);
      }),
    );
  };
  // A wrapper must receive the call, so a connection is borrowed afterwards, only to watch it.
  const watchConnection = (root: NodeRedis) => {
    if (onBorrow === undefined || root.isOpen !== true) return;
    withSingleClient(root, async (single: object) => onBorrow(unwrapView(single))).catch(() => {});
  };
  return {
    ...transport,
    connectionFor: () => undefined,
    borrow,
    get hidesResends() {
      return !isPool(owner) && isWrapped(owner, 'EVALSHA');
    },
    sendCall: (call) => {
      if (isWrapped(owner, 'EVALSHA')) {
        const root = unwrapView(owner);
        return call.sendThrough(transport).finally(() => watchConnection(root));
      }
      let attempts = 0;
      return borrow((borrowed) => {
        call.mayHaveRun ||= attempts++ > 0;
        return call.sendThrough(borrowed);
      });
    },
    findDecodingOption: () => {
      if (pendingOption !== undefined || typeMapping !== undefined)
        return pendingOption ?? findMappingOption(typeMapping);
      if (!isWrapped(owner, 'EVALSHA')) return TYPE_MAPPING;
      // A call for Buffers may bypass a wrapper, so it is only made if a single client turns out to have a mapping.
      if (unwrapView(owner).isOpen !== true) return undefined;
      pendingOption = borrow(async () => {})
        .then(() => findMappingOption(typeMapping))
        .finally(() => (pendingOption = undefined));
      return pendingOption;
    },
  };
}

function sendOn(
  client: NodeRedis,
  [command, target, operands]: Parameters<Transport['send']>,
  borrowed?: object,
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
  const view = wantsBuffers ? withTypeMapping(client, BUFFER_MAPPING) : promiseApiOf(client);
  const sender = borrowed === undefined ? view : pinTo(borrowed, view);
  return Promise.resolve(sender[METHODS[command]](target, { keys: [...keys], arguments: [...args] }));
}

function findMappingOption(mapping: CommandOptions['typeMapping']): DecodingOption | undefined {
  return Object.keys(mapping ?? {}).length > 0 ? TYPE_MAPPING : undefined;
}

function findNodeConnection(
  cluster: NodeRedis,
  key: Operand | undefined,
  { onBorrow }: Hooks,
): Connection | undefined {
  if (key === undefined) return undefined;
  try {
    const node = cluster.getSlotMaster(slotOf(key, optionsOf(cluster)?.keyPrefix));
    if (node.client !== undefined && hasMethod(node.client, 'on')) onBorrow?.(unwrapView(node.client));
    return connectionOfNode(node);
  } catch {
    // The cluster doesn't know the slot's master. It reports that itself when it receives the command.
    return undefined;
  }
}

export function connectionOfNode(node: ClusterNode): Connection {
  return currentConnection(unwrapView(node.client ?? node));
}
