/**
 * A fence for data in one Redis server or cluster. Each write is a script that first checks the *mark*, the largest
 * fencing token seen so far. The mark is stored with the data, so neither can be lost without the other. The server
 * doesn't have to belong to the quorum.
 */

import { createHash } from 'node:crypto';
import enter from '../../../../lua/fence/enter.lua';
import { isError } from '../../../base/error.ts';
import { addGuardOperands } from '../../../base/fence/fenced-script.ts';
import type { CommandArgument } from '../../../base/plain/plain-reply.ts';
import { isEngineConnection } from '../../../client/engine.ts';
import type { Instance, Script } from '../../../client/instance.ts';
import { isBunClient } from '../../../client/native-client.ts';
import { textOf, toNumber } from '../../../client/normalise-reply.ts';
import type { KeysAndArguments } from '../../../client/script/argument.ts';
import {
  type BufferReply,
  getTransport,
  type ScriptClient,
  toTypedReply,
} from '../../../client/script/call.ts';
import { type LockClient, toInstance } from '../../../client/to-instance.ts';
import { slotOfPrefixedKey } from '../../../client/transport/key-slot.ts';
import { BUFFERS_UNSUPPORTED } from '../../../client/transport/raw.ts';
import { ScriptCall } from '../../../client/transport/sender.ts';
import { assertFenced, type Fenced, StaleToken } from './fence.ts';
import { withGuard } from './guard.ts';
import { callTypedScript, parseSourceCall, type TypedScript } from './user-script.ts';

/** Options for {@link redisFence}. */
export interface RedisFenceOptions {
  /**
   * The prefix of the keys that store each resource's largest token. If a resource's name has no hash tag, the whole
   * name is used as the tag, as in `fence:{orders}`.
   * @defaultValue `'fence:'`
   */
  readonly prefix?: string;
  /**
   * How long to keep the token of an unused resource, in milliseconds. Choose a time longer than any holder could be
   * paused. With 0, tokens are kept forever.
   * @defaultValue `0`
   */
  readonly idleMs?: number;
}

const STALE_TOKEN_PATTERN = /STALETOKEN (\d+) (\d+)/;
/** How many scripts are cached with their digests. */
const MAX_CACHED_SCRIPTS = 256;

/** The same type as `Args`. It makes TypeScript take the parameters from the script, and check the call against them. */
type Uninferred<Args extends readonly unknown[]> = Args extends unknown ? Args : never;

/** The user's part of a guarded call. */
interface UserCall extends KeysAndArguments {
  readonly source: string;
  readonly wantsBuffers: boolean;
  readonly signal?: AbortSignal | undefined;
}

/**
 * A fence for data stored in Redis. Create one with {@link redisFence}.
 *
 * @example
 * ```ts
 * const fence = redisFence(redis);
 * await fence.enter(lock);
 * const stock = Number(await redis.get('stock:{shoe}'));
 * await fence.eval(lock, "return redis.call('SET', KEYS[1], ARGV[1])", ['stock:{shoe}'], [stock - 1]);
 * ```
 */
export class RedisFence {
  readonly #instance: Instance | undefined;
  /** Undefined if the user passed an adapter of their own. */
  readonly #client: ScriptClient | undefined;
  readonly #prefix: string;
  readonly #tokenIdleMs: number;
  readonly #enterScript = createScript('enter', enter);
  readonly #guardedScriptsBySource = new Map<string, Script>();

  constructor(client: LockClient, options: RedisFenceOptions = {}) {
    // Bun's adapter manages connections for the locks, which a fence doesn't use.
    this.#instance = isBunClient(client) ? undefined : toInstance(client, 'guarded');
    this.#client =
      typeof client === 'function' || this.#instance === client || isEngineConnection(client)
        ? undefined
        : (client as ScriptClient);
    const { prefix = 'fence:', idleMs = 0 } = options;
    if (!Number.isSafeInteger(idleMs) || idleMs < 0)
      throw new RangeError(`idleMs must be a non-negative integer, got ${String(idleMs)}`);
    if (typeof prefix !== 'string' || /[{}]/.test(prefix))
      throw new TypeError('prefix must be a string without braces, which Redis would treat as a hash tag');
    this.#prefix = prefix;
    this.#tokenIdleMs = idleMs;
  }

  /**
   * Presents the lock's fencing token, which shuts out all earlier holders. Call it before your first read. It applies
   * to all of the lock's resources, or to none if it throws.
   *
   * @throws {@link StaleToken} if a resource has already seen a larger token.
   */
  async enter(fenced: Fenced, signal?: AbortSignal): Promise<void> {
    assertFenced(fenced);
    const { resources, token } = fenced;
    const args = [String(token), String(this.#tokenIdleMs)];
    const keys = this.#tokenKeysOf(fenced);
    this.#assertOneSlot(keys);
    const answer = await this.#send(new ScriptCall(this.#enterScript, keys, args), signal);
    const kind = Array.isArray(answer) ? textOf(answer[0]) : undefined;
    if (kind === 'entered') return;
    if (kind !== 'stale') throw new Error("unexpected reply from the fence's script");
    throw createStaleTokenError(
      fenced,
      resources,
      toNumber((answer as unknown[])[1]),
      toNumber((answer as unknown[])[2]),
    );
  }

  /**
   * Runs your Lua script if no other holder has entered since you did. The check and the script are one atomic call.
   *
   * Pass either Lua source with arrays of keys and arguments, or a typed script, such as an imported `.lua` file, followed
   * by its own parameters.
   *
   * @returns The script's reply, as your client decodes it.
   * @throws {@link StaleToken} if another holder has entered, or you never did.
   * @throws TypeError if a key or an argument is missing or invalid, for example `undefined`.
   * @throws RangeError on a cluster, if the keys and the lock's resources don't share a hash slot.
   * @example
   * ```ts
   * await fence.eval(lock, "return redis.call('DECRBY', KEYS[1], ARGV[1])", ['stock:{shoe}'], [1]);
   * ```
   */
  eval(
    fenced: Fenced,
    source: string,
    keys: readonly (string | Uint8Array)[],
    args?: readonly CommandArgument[],
    signal?: AbortSignal,
  ): Promise<unknown>;
  /** Runs a typed script, with the same parameters and reply as without the fence. */
  eval<Args extends readonly unknown[], Reply>(
    fenced: Fenced,
    script: TypedScript<Args, Reply>,
    ...args: Uninferred<Args>
  ): Promise<Reply>;
  async eval(fenced: Fenced, script: string | TypedScript, ...rest: readonly unknown[]): Promise<unknown> {
    return this.#run(fenced, script, rest, false);
  }

  /**
   * Like {@link RedisFence.eval}, but returns every string in the reply as a `Buffer`. Use it for binary replies, which
   * decoding as UTF-8 would corrupt.
   *
   * @throws TypeError if the client can't return Buffers, which is the case for Bun's client, `@upstash/redis` and an
   * adapter of your own.
   * @example
   * ```ts
   * const image = await fence.evalBuffer(lock, "return redis.call('GETDEL', KEYS[1])", ['image:{shoe}']);
   * ```
   */
  evalBuffer(
    fenced: Fenced,
    source: string,
    keys: readonly (string | Uint8Array)[],
    args?: readonly CommandArgument[],
  ): Promise<unknown>;
  /** Runs a typed script, with the same parameters and reply as its `buffer` method. */
  evalBuffer<Args extends readonly unknown[], Reply>(
    fenced: Fenced,
    script: TypedScript<Args, Reply>,
    ...args: Uninferred<Args>
  ): Promise<BufferReply<Reply>>;
  async evalBuffer(
    fenced: Fenced,
    script: string | TypedScript,
    ...rest: readonly unknown[]
  ): Promise<unknown> {
    return this.#run(fenced, script, rest, true);
  }

  #run(
    fenced: Fenced,
    script: string | TypedScript,
    rest: readonly unknown[],
    wantsBuffers: boolean,
  ): Promise<unknown> {
    assertFenced(fenced);
    // Like ioredis, accept the Buffer that `readFileSync` returns without an encoding.
    if (typeof script === 'string' || Buffer.isBuffer(script))
      return this.#sendGuarded(fenced, { ...parseSourceCall(rest), source: String(script), wantsBuffers });
    return callTypedScript(script, rest, async (operands) => {
      const reply = await this.#sendGuarded(fenced, { ...operands, source: script.source, wantsBuffers });
      return this.#client === undefined ? reply : toTypedReply(this.#client, reply, wantsBuffers);
    });
  }

  /**
   * Prefers the client to its adapter, which may switch to another connection after a failover. A holder must enter on
   * the connection that it reads from, or it could enter on the new master and then read old data from a replica.
   */
  #send(call: ScriptCall, signal: AbortSignal | undefined): unknown {
    if (this.#client !== undefined) return call.run(getTransport(this.#client));
    if (call.wantsBuffers) throw new TypeError(BUFFERS_UNSUPPORTED);
    const [keys, args] = [call.keys.map(toAdapterOperand), call.args.map(toAdapterOperand)];
    return this.#instance?.evaluate(call.script, keys, args, signal ?? new AbortController().signal);
  }

  async #sendGuarded(fenced: Fenced, own: UserCall): Promise<unknown> {
    const { keys, args } = addGuardOperands(own, this.#tokenKeysOf(fenced), fenced.token);
    this.#assertOneSlot(keys);
    const call = new ScriptCall(this.#guardedScriptOf(own.source), keys, args, own.wantsBuffers);
    try {
      return await this.#send(call, own.signal);
    } catch (error) {
      const refusal = isError(error) ? STALE_TOKEN_PATTERN.exec(error.message) : null;
      if (refusal === null) throw error;
      throw createStaleTokenError(fenced, fenced.resources, Number(refusal[1]), Number(refusal[2]));
    }
  }

  /** @throws RangeError on a cluster, if the keys aren't all in the same hash slot */
  #assertOneSlot(keys: KeysAndArguments['keys']): void {
    if (this.#instance?.isCluster !== true) return;
    const slots = keys.map((key) => slotOfPrefixedKey(this.#client ?? {}, key));
    const apart = slots.findIndex((slot) => slot !== slots[0]);
    if (apart >= 0)
      throw new RangeError(
        `${keys[apart]} and ${keys[0]} are in different hash slots: give them the same {hash tag}`,
      );
  }

  /** Returns the keys that store the largest fencing token of each resource. */
  #tokenKeysOf({ resources }: Fenced): readonly string[] {
    return resources.map(
      (resource) => this.#prefix + (/\{[^}]+\}/.test(resource) ? `:${resource}` : `{${resource}}`),
    );
  }

  #guardedScriptOf(source: string): Script {
    let script = this.#guardedScriptsBySource.get(source);
    if (script === undefined) {
      if (this.#guardedScriptsBySource.size >= MAX_CACHED_SCRIPTS) this.#guardedScriptsBySource.clear();
      script = createScript('guard', withGuard(source));
      this.#guardedScriptsBySource.set(source, script);
    }
    return script;
  }
}

/** An adapter expects strings, so it only receives a Buffer if decoding would corrupt it. */
function toAdapterOperand(operand: string | Buffer): string {
  if (typeof operand === 'string') return operand;
  const text = operand.toString();
  return operand.equals(Buffer.from(text)) ? text : (operand as unknown as string);
}

function createStaleTokenError(
  fenced: Fenced,
  resources: readonly string[],
  at: number,
  highest: number,
): StaleToken {
  const resource = resources[at - 1] ?? resources.join(', ');
  return new StaleToken({ resource, token: fenced.token, highest: highest > 0 ? highest : undefined });
}

function createScript(name: string, source: string): Script {
  return { name, source, sha1: createHash('sha1').update(source).digest('hex') };
}
