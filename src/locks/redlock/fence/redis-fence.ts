/**
 * A fence for data in one Redis server or cluster. Each write is a script that first checks the *mark*, the largest
 * fencing token seen so far. The mark is stored with the data, so neither can be lost without the other. The server
 * doesn't have to belong to the quorum.
 */

import { createHash } from 'node:crypto';
import enter from '../../../../lua/fence/enter.lua';
import guard from '../../../../lua/fence/guard.lua';
import { isError } from '../../../base/error.ts';
import { slotOf } from '../../../client/hash-slot.ts';
import type { Instance, Script } from '../../../client/instance.ts';
import { textOf, toNumber } from '../../../client/normalise-reply.ts';
import { assertFenced, type Fenced, StaleToken } from './fence.ts';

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
  readonly #instance: Instance;
  readonly #prefix: string;
  readonly #tokenIdleMs: number;
  readonly #enterScript = createScript('enter', enter);
  readonly #guardedScriptsBySource = new Map<string, Script>();

  constructor(instance: Instance, options: RedisFenceOptions = {}) {
    const { prefix = 'fence:', idleMs = 0 } = options;
    if (!Number.isSafeInteger(idleMs) || idleMs < 0)
      throw new RangeError(`idleMs must be a non-negative integer, got ${String(idleMs)}`);
    if (typeof prefix !== 'string' || /[{}]/.test(prefix))
      throw new TypeError('prefix must be a string without braces, which Redis would treat as a hash tag');
    this.#instance = instance;
    this.#prefix = prefix;
    this.#tokenIdleMs = idleMs;
  }

  /**
   * Presents the lock's fencing token, which shuts out all earlier holders. Call it before your first read. It applies
   * to all of the lock's resources, or to none if it throws.
   *
   * @throws {@link StaleToken} if a resource has already seen a larger token.
   */
  async enter(fenced: Fenced, signal: AbortSignal = new AbortController().signal): Promise<void> {
    assertFenced(fenced);
    const { resources, token } = fenced;
    const args = [String(token), String(this.#tokenIdleMs)];
    const answer = await this.#instance.evaluate(
      this.#enterScript,
      this.#scriptKeysOf(fenced, []),
      args,
      signal,
    );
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
   * @returns The script's reply, as your client decodes it.
   * @throws {@link StaleToken} if another holder has entered, or you never did.
   * @throws RangeError on a cluster, if the keys and the lock's resources don't share a hash slot.
   * @example
   * ```ts
   * await fence.eval(lock, "return redis.call('DECRBY', KEYS[1], ARGV[1])", ['stock:{shoe}'], [1]);
   * ```
   */
  async eval(
    fenced: Fenced,
    source: string,
    keys: readonly string[],
    args: readonly (string | number)[] = [],
    signal: AbortSignal = new AbortController().signal,
  ): Promise<unknown> {
    assertFenced(fenced);
    // Require arrays, because a string would be spread into one key or argument per character.
    if (!Array.isArray(keys) || !Array.isArray(args))
      throw new TypeError(
        "keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])",
      );
    const { resources, token } = fenced;
    const argv = [String(resources.length), String(token), ...args.map(String)];
    try {
      return await this.#instance.evaluate(
        this.#guardedScriptOf(source),
        this.#scriptKeysOf(fenced, keys),
        argv,
        signal,
      );
    } catch (error) {
      const told = isError(error) ? STALE_TOKEN_PATTERN.exec(error.message) : null;
      if (told === null) throw error;
      throw createStaleTokenError(fenced, resources, Number(told[1]), Number(told[2]));
    }
  }

  /**
   * Returns the KEYS of the script. First come the keys that store the largest fencing token of each resource, and then
   * the caller's `keys`.
   * @throws RangeError on a cluster, if these keys aren't all in the same hash slot
   */
  #scriptKeysOf({ resources }: Fenced, keys: readonly string[]): readonly string[] {
    const all = [...resources.map((resource) => this.#tokenKeyOf(resource)), ...keys];
    const [first = ''] = all;
    if (this.#instance.isCluster !== true) return all;
    const apart = all.find((key) => slotOf(key) !== slotOf(first));
    if (apart !== undefined)
      throw new RangeError(
        `${apart} and ${first} are in different hash slots: give them the same {hash tag}`,
      );
    return all;
  }

  #tokenKeyOf(resource: string): string {
    return this.#prefix + (/\{[^}]+\}/.test(resource) ? `:${resource}` : `{${resource}}`);
  }

  #guardedScriptOf(source: string): Script {
    let script = this.#guardedScriptsBySource.get(source);
    if (script === undefined) {
      if (this.#guardedScriptsBySource.size >= MAX_CACHED_SCRIPTS) this.#guardedScriptsBySource.clear();
      script = createScript('guard', `${guard}\n${source}`);
      this.#guardedScriptsBySource.set(source, script);
    }
    return script;
  }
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
