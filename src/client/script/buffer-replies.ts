/**
 * Wraps a client so that the strings in its replies are Buffers. Scripts with binary replies need this, because
 * decoding them as UTF-8 loses data. Each client library has its own way to request Buffers.
 */
import type { CommandArgument, Plain } from '../../base/plain/plain-reply.ts';
import type { EmbeddedEngine } from '../engine.ts';
import { type GlideClient, glideSenderOf, isGlideClient } from '../native-client.ts';
import type { ScriptClient } from './call.ts';

/** The type of a reply in which every string is a `Buffer`, as returned by a script's `buffer` method. */
export type BufferReply<Reply> = Reply extends string
  ? Buffer
  : Reply extends readonly unknown[]
    ? { [Index in keyof Reply]: BufferReply<Reply[Index]> }
    : Reply;

/** The client-specific members that `ScriptClient` doesn't declare. */
interface ClientSpecificMembers {
  /** Only an Engine has this member. Testing for `callBuffer` alone isn't enough, because ioredis has that too. */
  ioredis?: unknown;
  callBuffer?(name: string, ...args: readonly CommandArgument[]): Plain<Buffer>;
  /** Provided by ioredis and iovalkey. */
  evalshaBuffer?(...args: readonly unknown[]): Promise<unknown>;
  evalBuffer?(...args: readonly unknown[]): Promise<unknown>;
  /** Provided by node-redis 5 and later. */
  withTypeMapping?(types: Readonly<Record<number, unknown>>): ScriptClient;
  /** Used for node-redis 4. On its cluster client, this method also takes the first key, for routing. */
  sendCommand?(...given: readonly unknown[]): Promise<unknown>;
  getSlotMaster?: unknown;
  readonly options?: { readonly legacyMode?: boolean };
  readonly v4?: ClientSpecificMembers;
}

interface EvalOptions {
  readonly keys: readonly string[];
  readonly arguments: readonly string[];
}

/**
 * The RESP type bytes of bulk strings (`$`) and simple strings (`+`), which node-redis uses as keys in a type mapping.
 */
const [BULK, STATUS] = [36, 43];

export const BUFFERS_UNSUPPORTED =
  'buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine';

/** @throws TypeError if the client can't return Buffers */
export function withBufferReplies(client: ScriptClient | undefined): ScriptClient {
  if (client === undefined || client === null) throw new TypeError(BUFFERS_UNSUPPORTED);
  if (isGlideClient(client)) return glideWithBufferReplies(client);
  const views = client as ClientSpecificMembers;
  if (views.ioredis !== undefined && views.callBuffer !== undefined)
    return engineWithBufferReplies(client, views.callBuffer.bind(client));
  if (views.withTypeMapping !== undefined) return views.withTypeMapping({ [BULK]: Buffer, [STATUS]: Buffer });
  if ('evalSha' in views && views.sendCommand !== undefined)
    return nodeRedis4WithBufferReplies(views) as ScriptClient;
  const { evalshaBuffer, evalBuffer } = views;
  if (evalshaBuffer === undefined || evalBuffer === undefined) throw new TypeError(BUFFERS_UNSUPPORTED);
  return { evalsha: evalshaBuffer.bind(client), eval: evalBuffer.bind(client) };
}

function glideWithBufferReplies(client: GlideClient): ScriptClient {
  const run =
    (name: string) =>
    (script: string, keyCount: number, ...args: string[]) =>
      sendToGlideForBuffers(client, [name, script, String(keyCount), ...args]);
  return { evalsha: run('EVALSHA'), eval: run('EVAL') };
}

export async function sendToGlideForBuffers(
  client: GlideClient,
  command: readonly string[],
): Promise<unknown> {
  return asBuffers((await glideSenderOf(client, { decoder: 0 })(command)) as Plain<Buffer>);
}

function engineWithBufferReplies(
  engine: object,
  call: NonNullable<ClientSpecificMembers['callBuffer']>,
): ScriptClient {
  const run =
    (name: string) => (script: string, keys: readonly CommandArgument[], args: readonly CommandArgument[]) =>
      asBuffers(call(name, script, keys.length, ...keys, ...args));
  return {
    core: engine,
    ioredis() {},
    whenResponsive: () => (engine as EmbeddedEngine).whenResponsive?.(),
    evalsha: run('EVALSHA'),
    eval: run('EVAL'),
  } as unknown as ScriptClient;
}

/** Converts status replies to Buffers, which an Engine and GLIDE return as strings even when asked for Buffers. */
export function asBuffers(reply: Plain<Buffer>): Plain<Buffer> {
  if (typeof reply === 'string') return Buffer.from(reply);
  return Array.isArray(reply) ? reply.map(asBuffers) : reply;
}

function nodeRedis4WithBufferReplies(client: ClientSpecificMembers): object {
  const isCluster = client.getSlotMaster !== undefined;
  const commands = client.options?.legacyMode === true ? (client.v4 ?? client) : client;
  const run =
    (name: string) =>
    (script: string, { keys, arguments: args }: EvalOptions) => {
      const argv = [name, script, String(keys.length), ...keys, ...args];
      const place = isCluster ? [keys[0], false] : [];
      return commands.sendCommand?.(...place, argv, { returnBuffers: true });
    };
  return { evalSha: run('EVALSHA'), eval: run('EVAL') };
}
