/**
 * The same client, with Buffers for all text of a reply: for scripts that reply with bytes, of which text would lose some. Each
 * kind of client has a way of its own to ask for them.
 */
import type { Plain, Word } from '../engine/plain-reply.ts';
import type { ScriptClient } from './call.ts';

/** Methods of clients that their common types do not have. */
interface Views {
  /** Only an engine has this; `callBuffer` is also one of ioredis. */
  ioredis?: unknown;
  callBuffer?(name: string, ...words: readonly Word[]): Plain<Buffer>;
  /** ioredis and iovalkey. */
  evalshaBuffer?(...words: readonly unknown[]): Promise<unknown>;
  evalBuffer?(...words: readonly unknown[]): Promise<unknown>;
  /** node-redis from version 5 on. */
  withTypeMapping?(types: Readonly<Record<number, unknown>>): ScriptClient;
  /** node-redis 4; a cluster needs the first key. */
  sendCommand?(...given: readonly unknown[]): Promise<unknown>;
  getSlotMaster?: unknown;
  readonly options?: { readonly legacyMode?: boolean };
  readonly v4?: Views;
}

interface EvalOptions {
  readonly keys: readonly string[];
  readonly arguments: readonly string[];
}

/** How RESP marks bulk strings and status replies; node-redis maps types by these numbers. */
const [BULK, STATUS] = [36, 43];

/** @throws TypeError for a client that has no way to return bytes */
export function bufferView(client: ScriptClient): ScriptClient {
  const views = (client ?? {}) as Views;
  if (views.ioredis !== undefined && views.callBuffer !== undefined)
    return engineView(client, views.callBuffer.bind(client));
  if (views.withTypeMapping !== undefined) return views.withTypeMapping({ [BULK]: Buffer, [STATUS]: Buffer });
  if ('evalSha' in views && views.sendCommand !== undefined) return viewOfVersion4(views) as ScriptClient;
  const { evalshaBuffer, evalBuffer } = views;
  if (evalshaBuffer === undefined || evalBuffer === undefined)
    throw new TypeError('buffer() requires an ioredis or node-redis (4 or later) client, or an Engine');
  return { evalsha: evalshaBuffer.bind(client), eval: evalBuffer.bind(client) };
}

function engineView(engine: object, call: NonNullable<Views['callBuffer']>): ScriptClient {
  const run = (name: string) => (script: string, keys: readonly Word[], args: readonly Word[]) =>
    asBuffers(call(name, script, keys.length, ...keys, ...args));
  return {
    core: engine,
    ioredis() {},
    evalsha: run('EVALSHA'),
    eval: run('EVAL'),
  } as unknown as ScriptClient;
}

/** An engine gives the text of status replies as strings. */
function asBuffers(reply: Plain<Buffer>): Plain<Buffer> {
  if (typeof reply === 'string') return Buffer.from(reply);
  return Array.isArray(reply) ? reply.map(asBuffers) : reply;
}

function viewOfVersion4(client: Views): object {
  const isCluster = client.getSlotMaster !== undefined;
  const commands = client.options?.legacyMode === true ? (client.v4 ?? client) : client;
  const run =
    (name: string) =>
    (script: string, { keys, arguments: args }: EvalOptions) => {
      const words = [name, script, String(keys.length), ...keys, ...args];
      const place = isCluster ? [keys[0], false] : [];
      return commands.sendCommand?.(...place, words, { returnBuffers: true });
    };
  return { evalSha: run('EVALSHA'), eval: run('EVAL') };
}
