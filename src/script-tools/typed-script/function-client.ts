/** Sends FCALL and FUNCTION through any supported client. Each client library has its own way to reach every master. */

import type { Plain } from '../../base/plain/plain-reply.ts';
import { type EmbeddedEngine, whenResponsive } from '../../client/engine.ts';
import { rejectCallbackClient } from '../../client/ioredis.ts';
import {
  bunSenderOf,
  flattenMaps,
  type GlideClient,
  glideSenderOf,
  isBunClient,
  isGlideClient,
  isGlideCluster,
} from '../../client/native-client.ts';
import type { KeysAndArguments } from '../../client/script/argument.ts';
import {
  asBuffers,
  BUFFERS_UNSUPPORTED,
  sendToGlideForBuffers,
  withBufferReplies,
} from '../../client/script/buffer-replies.ts';
import {
  bigintsToNumbers,
  buffersToStrings,
  castToStrings,
  hasMethod,
  isEngine,
  isGlideBatch,
  isNodeRedis,
  isNodeRedis4Multi,
  queueInNodeRedis4,
  type ScriptClient,
} from '../../client/script/call.ts';
import { isUpstash, send as sendToUpstash } from '../../client/upstash.ts';

/** Sends a command to one server. */
export type CommandSender = (args: readonly string[]) => Promise<unknown>;

export interface FunctionClient {
  /** @param wantsBuffers whether strings in the reply should be Buffers */
  call(name: string, args: KeysAndArguments, wantsBuffers: boolean): Promise<unknown>;
  /** Returns a sender for each master that the client knows. Replicas get their libraries by replication. */
  masters(): readonly CommandSender[];
}

/** @throws TypeError if `client` is not a supported client */
export function createFunctionClient(client: ScriptClient): FunctionClient {
  if (isUpstash(client)) return fromSender((args) => sendToUpstash(client, args), buffersToStrings);
  if (isBunClient(client)) return fromSender(bunSenderOf(client), castToStrings);
  if (isGlideClient(client)) return fromGlide(client);
  if (isNodeRedis(client)) return fromNodeRedis(client as unknown as NodeRedis);
  if (isEngine(client)) return fromEngine(client as unknown as Engine);
  if (!hasMethod(client, 'fcall'))
    throw new TypeError(
      'the first argument must be a client: ioredis (5 or later), node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine',
    );
  rejectCallbackClient(client, 'the first argument', 'functions');
  return fromIoredis(client as unknown as Ioredis);
}

const withKeyCount = ({ keys, args }: KeysAndArguments): KeysAndArguments['keys'] => [
  String(keys.length),
  ...keys,
  ...args,
];

/** For a client that has one server, and decodes every reply as text. */
function fromSender(send: CommandSender, encode: typeof castToStrings): FunctionClient {
  return {
    call: async (name, args, wantsBuffers) => {
      if (wantsBuffers) throw new TypeError(BUFFERS_UNSUPPORTED);
      return send(['FCALL', name, ...encode(withKeyCount(args))]);
    },
    masters: () => [send],
  };
}

/** GLIDE itself sends FUNCTION LOAD and DELETE to every master of a cluster, but LIST to just one. */
function fromGlide(client: GlideClient): FunctionClient {
  const send = glideSenderOf(client);
  const sendToMasters: CommandSender = async (args) => {
    if (args[1] !== 'LIST' || !isGlideCluster(client)) return flattenMaps(await send(args));
    const byAddress = await glideSenderOf(client, { route: 'allPrimaries' })(args);
    return (byAddress as { readonly value: unknown }[]).flatMap(({ value }) => flattenMaps(value));
  };
  return {
    call: (name, args, wantsBuffers) => {
      const command = ['FCALL', name, ...castToStrings(withKeyCount(args))];
      return wantsBuffers ? sendToGlideForBuffers(client, command) : send(command);
    },
    masters: () => [sendToMasters],
  };
}

interface Engine extends Pick<EmbeddedEngine, 'whenResponsive'> {
  call(...args: KeysAndArguments['keys']): unknown;
  callBuffer(...args: KeysAndArguments['keys']): Plain<Buffer>;
}

function fromEngine(engine: Engine): FunctionClient {
  return {
    call: async (name, args, wantsBuffers) => {
      const request = ['FCALL', name, ...withKeyCount(args)];
      const call = () => (wantsBuffers ? asBuffers(engine.callBuffer(...request)) : engine.call(...request));
      return bigintsToNumbers(await whenResponsive(engine, call));
    },
    masters: () => [async (args) => whenResponsive(engine, () => engine.call(...args))],
  };
}

interface Ioredis {
  fcall(name: string, ...args: KeysAndArguments['keys']): Promise<unknown>;
  fcallBuffer(name: string, ...args: KeysAndArguments['keys']): Promise<unknown>;
  call(...args: readonly string[]): Promise<unknown>;
  /** Only a cluster client has this method. */
  nodes?(role: 'master'): readonly Ioredis[];
}

function fromIoredis(client: Ioredis): FunctionClient {
  return {
    call: (name, args, wantsBuffers) =>
      client[wantsBuffers ? 'fcallBuffer' : 'fcall'](name, ...withKeyCount(args)),
    masters: () => (client.nodes?.('master') ?? [client]).map((node) => (args) => node.call(...args)),
  };
}

interface NodeRedis {
  fCall(name: string, options: { readonly keys: string[]; readonly arguments: string[] }): Promise<unknown>;
  /** A cluster client takes the first key and a read-only flag before the words, and a Sentinel client only the flag. */
  sendCommand(...given: readonly unknown[]): Promise<unknown>;
  readonly options?: { readonly legacyMode?: boolean };
  readonly v4?: NodeRedis;
  /** The nodes of a cluster: `masters` since version 4.6, and `getMasters` before. */
  readonly masters?: readonly object[];
  nodeClient(node: object): NodeRedis | Promise<NodeRedis>;
  getMasters(): readonly { readonly client: NodeRedis }[];
}

function fromNodeRedis(given: NodeRedis): FunctionClient {
  const client = given.options?.legacyMode === true ? (given.v4 ?? given) : given;
  const isCluster = hasMethod(given, 'getSlotMaster');
  const sendTo =
    (node: () => NodeRedis | Promise<NodeRedis>, ...before: readonly unknown[]): CommandSender =>
    async (args) =>
      (await node()).sendCommand(...before, [...args]);
  return {
    call: (name, args, wantsBuffers) => {
      // Version 4 has no type mapping, and its first releases have no `fCall` either.
      if (!hasMethod(client, 'withTypeMapping')) {
        const route = isCluster ? [args.keys[0], false] : [];
        return client.sendCommand(...route, ['FCALL', name, ...withKeyCount(args)], {
          returnBuffers: wantsBuffers,
        });
      }
      const view = wantsBuffers
        ? (withBufferReplies(client as unknown as ScriptClient) as unknown as NodeRedis)
        : client;
      return view.fCall(name, { keys: castToStrings(args.keys), arguments: castToStrings(args.args) });
    },
    masters: () => {
      if (!isCluster)
        return [hasMethod(client, 'getMasterNode') ? sendTo(() => client, false) : sendTo(() => client)];
      const nodes = client.masters?.map((node) => sendTo(() => client.nodeClient(node)));
      return nodes ?? client.getMasters().map((node) => sendTo(() => node.client));
    },
  };
}

/** Queues FCALL in a pipeline or transaction of ioredis, node-redis or GLIDE. */
export function queueFunctionCall(pipeline: object, name: string, args: KeysAndArguments): void {
  if (isGlideBatch(pipeline)) pipeline.customCommand(['FCALL', name, ...castToStrings(withKeyCount(args))]);
  else if (isNodeRedis4Multi(pipeline)) queueInNodeRedis4(pipeline, ['FCALL', name], args);
  else if (hasMethod(pipeline, 'fCall'))
    void (pipeline as NodeRedis).fCall(name, {
      keys: castToStrings(args.keys),
      arguments: castToStrings(args.args),
    });
  else if (hasMethod(pipeline, 'fcall') && !isUpstash(pipeline))
    void (pipeline as Ioredis).fcall(name, ...withKeyCount(args));
  else
    throw new TypeError(
      'addTo() requires a pipeline or transaction of ioredis (5 or later), node-redis (4 or later) or GLIDE',
    );
}
