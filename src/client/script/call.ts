/**
 * Sends a script through any supported client: ioredis, iovalkey or node-redis (standalone, Sentinel or cluster),
 * Bun, Valkey GLIDE, Upstash, or an embedded Engine.
 */

import { type EmbeddedEngine, evaluateInEngine, whenResponsive } from '../engine.ts';
import { evaluateWith } from '../eval-command.ts';
import type { Script } from '../instance.ts';
import { type EvalClient, rejectCallbackClient } from '../ioredis.ts';
import {
  type BunClient,
  bunSenderOf,
  evaluateOnGlide,
  type GlideClient,
  isBunClient,
  isGlideClient,
} from '../native-client.ts';
import { evaluatorOf, type NodeRedisClient } from '../node-redis.ts';
import { isNoScriptError } from '../normalise-reply.ts';
import { evaluateOnUpstash, isUpstash, type UpstashClient } from '../upstash.ts';
import type { KeysAndArguments } from './argument.ts';

/**
 * A client that can run a script: ioredis, iovalkey or node-redis 4 and later (standalone, cluster or Sentinel),
 * Bun's `RedisClient`, Valkey GLIDE, `@upstash/redis`, or an `Engine`.
 */
export type ScriptClient =
  | EvalClient
  | NodeRedisClient
  | BunClient
  | GlideClient
  | UpstashClient
  | EmbeddedEngine;

/** A pipeline or transaction, as returned by a client's `pipeline()` or `multi()`, or a batch of Valkey GLIDE. */
export type ScriptPipeline =
  | GlideBatch
  | { eval(source: string, numberOfKeys: number, ...args: string[]): unknown }
  | { eval(source: string, keys: string[], args: string[]): unknown }
  | {
      evalSha: unknown;
      eval(source: string, options: { readonly keys: string[]; readonly arguments: string[] }): unknown;
    };

interface GlideBatch {
  customCommand(args: string[]): unknown;
}

export function isGlideBatch(pipeline: object): pipeline is GlideBatch {
  return hasMethod(pipeline, 'customCommand') && !isGlideClient(pipeline);
}

/** Casts to `string[]`. The clients also accept Buffers, but each declares that differently in its types. */
export const castToStrings = (args: KeysAndArguments['keys']): string[] => args as unknown as string[];

/**
 * Converts Buffers to strings for Upstash, whose JSON requests cannot carry arbitrary bytes. Throws unless they are
 * valid UTF-8.
 */
export function buffersToStrings(args: KeysAndArguments['keys']): string[] {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return args.map((arg) => (typeof arg === 'string' ? arg : decoder.decode(arg)));
  } catch (cause) {
    throw new TypeError(
      "Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",
      { cause },
    );
  }
}

/** Runs a typed script, whose replies have the same types on every client. */
export async function runScript(
  client: ScriptClient,
  script: Script,
  argv: KeysAndArguments,
): Promise<unknown> {
  const reply = await sendScript(client, script, argv);
  return isEngine(client) ? bigintsToNumbers(reply) : reply;
}

/** Runs a script with EVALSHA, and falls back to EVAL if the server doesn't have it cached. */
export async function sendScript(
  client: ScriptClient,
  script: Script,
  argv: KeysAndArguments,
): Promise<unknown> {
  const keys = castToStrings(argv.keys);
  const args = castToStrings(argv.args);
  const { source, sha1 } = script;
  if (isUpstash(client))
    return evaluateOnUpstash(client, script, [buffersToStrings(argv.keys), buffersToStrings(argv.args)]);
  if (isBunClient(client)) return evaluateWith(bunSenderOf(client), script, keys, args);
  if (isGlideClient(client)) return evaluateOnGlide(client, script, [keys, args]);
  if (isNodeRedis(client)) return evaluatorOf(client)(script, keys, args);
  if (isEngine(client))
    return whenResponsive(client, () => evaluateInEngine(client, script, argv.keys, argv.args));
  if (!hasMethod(client, 'evalsha'))
    throw new TypeError(
      'the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine',
    );
  rejectCallbackClient(client, 'the first argument', 'scripts');
  try {
    return await client.evalsha(sha1, keys.length, ...keys, ...args);
  } catch (error) {
    if (!isNoScriptError(error)) throw error;
    return client.eval(source, keys.length, ...keys, ...args);
  }
}

/** An Engine returns integers above 2^53 as bigints. Convert them to numbers, as the other clients do. */
export function bigintsToNumbers(reply: unknown): unknown {
  if (typeof reply === 'bigint') return Number(reply);
  return Array.isArray(reply) ? reply.map(bigintsToNumbers) : reply;
}

/** Queues a script in a pipeline or transaction. */
export function queueScript(pipeline: ScriptPipeline, source: string, argv: KeysAndArguments): void {
  const keys = castToStrings(argv.keys);
  const args = castToStrings(argv.args);
  if (isGlideBatch(pipeline)) pipeline.customCommand(['EVAL', source, String(keys.length), ...keys, ...args]);
  else if (isUpstash(pipeline))
    void pipeline.eval(source, buffersToStrings(argv.keys), buffersToStrings(argv.args));
  else if (isNodeRedis4Multi(pipeline)) queueInNodeRedis4(pipeline, ['EVAL', source], argv);
  else if ('evalSha' in pipeline) pipeline.eval(source, { keys, arguments: args });
  else (pipeline as Pick<EvalClient, 'eval'>).eval(source, keys.length, ...keys, ...args);
}

/** A transaction of node-redis 4. A cluster's takes the routing key first, so its `addCommand` has three parameters. */
interface NodeRedis4Multi {
  addCommand(...given: readonly unknown[]): unknown;
}

export function isNodeRedis4Multi(pipeline: object): pipeline is NodeRedis4Multi {
  return hasMethod(pipeline, 'commandsExecutor') && hasMethod(pipeline, 'addCommand');
}

/**
 * Queues a raw command, because the methods of node-redis 4 don't route a script by its keys, take other arguments in
 * legacy mode, and lack `fCall` in 4.0.
 */
export function queueInNodeRedis4(
  multi: NodeRedis4Multi,
  head: readonly string[],
  { keys, args }: KeysAndArguments,
): void {
  const command = [...head, String(keys.length), ...keys, ...args];
  if (multi.addCommand.length === 3) multi.addCommand(keys[0], command);
  else multi.addCommand(command);
}

export function isNodeRedis(client: ScriptClient): client is NodeRedisClient {
  return hasMethod(client, 'evalSha');
}

export function isEngine(client: ScriptClient): client is EmbeddedEngine {
  return hasMethod(client, 'ioredis');
}

export function hasMethod(client: unknown, method: string): boolean {
  return typeof (client as Record<string, unknown> | undefined)?.[method] === 'function';
}
