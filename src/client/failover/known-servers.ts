/**
 * Identifies the servers behind one connection, and decides whether another client leads to the successor of one of them.
 *
 * The proof is a random value in the *origin key*, which the first client writes and replication copies. A client that reads the
 * same value has the same database and key prefix, and its server has this one's data. A different run ID then shows that it is
 * another server. An address that balances over unrelated masters fails the first test, and a server that is only slow the second.
 */
import type { World } from '../../base/world.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { MismatchedReply } from '../mismatched-reply.ts';
import { createScript } from '../transport/script.ts';

/** ARGV[1] is repeated. If there is an ARGV[2], the key is the origin key, and a master stores that value unless it is empty. */
const IDENTIFY_LUA = `local function read(section, name)
  return string.match(tostring(redis.pcall('INFO', section)), '\\n' .. name .. ':(%w+)') or ''
end
local role = read('replication', 'role')
local origin = ARGV[2] and redis.call('GET', KEYS[1])
if origin == false and ARGV[2] ~= '' and role == 'master' then
  origin = redis.call('SET', KEYS[1], ARGV[2]) and ARGV[2]
end
return table.concat({ ARGV[1], read('server', 'run_id'), role, origin or '' }, ' ')`;
const IDENTIFY = { ...createScript('origin', IDENTIFY_LUA), startsWithEval: true } as const;
const NEVER_ABORTED = new AbortController().signal;
/** The origin key is read again this often, because it may have been evicted or flushed. */
const REFRESH_MS = 10_000;
/** In each of those periods, a cluster's nodes are found through up to this many keys. */
const MAX_SAMPLED_KEYS = 32;

interface Server {
  readonly runId: string;
  readonly role: string;
  readonly origin: string;
}

export class KnownServers {
  readonly #instance: InternalInstance;
  readonly #originKey: string;
  readonly #world: World;
  /** Holds a key of each server, by its run ID. A run ID from an earlier connection could pass for a failover after a mere restart. */
  readonly #keysByRunId = new Map<string, string>();
  readonly #sampledKeys = new Set<string>();
  #origin = '';
  #refreshedAtMs = Number.NEGATIVE_INFINITY;

  /** Create another one whenever the instance reconnects. */
  constructor(instance: InternalInstance, originKey: string, world: World) {
    this.#instance = instance;
    this.#originKey = originKey;
    this.#world = world;
  }

  /** Makes the next request ask again. */
  expire(): void {
    this.#refreshedAtMs = Number.NEGATIVE_INFINITY;
  }

  /**
   * Asks the server of a key who it is, if that is due. Only call it right before a lock request, because a command at any other
   * moment could land inside a MULTI that the application is sending by hand.
   */
  learn(key: string, onAnswer: (server: Server) => void): void {
    const nowMs = this.#world.monotonicMs();
    if (nowMs - this.#refreshedAtMs >= REFRESH_MS) {
      this.#refreshedAtMs = nowMs;
      this.#sampledKeys.clear();
      this.#ask(this.#originKey, onAnswer);
    }
    if (!this.#instance.isCluster || this.#sampledKeys.size >= MAX_SAMPLED_KEYS || this.#sampledKeys.has(key))
      return;
    this.#sampledKeys.add(key);
    this.#ask(key, onAnswer);
  }

  /** @throws Error with the reason, unless the candidate leads to a master that has replaced one of these servers */
  async checkSuccessor(candidate: InternalInstance): Promise<void> {
    if (this.#keysByRunId.size === 0)
      throw new Error(
        'no lock call has identified the old server on this connection, so nothing proves a failover',
      );
    if (candidate.isCluster !== this.#instance.isCluster)
      throw new Error('only one of the two clients is a cluster client');
    // A replica can't write the origin key, but gets it from its master in time for the next attempt.
    const found = await this.#identify(candidate, this.#originKey, this.#origin === '');
    if (found.origin === '' || found.origin !== this.#origin)
      throw new Error(
        'its client uses another database or key prefix, or a server without the data of the old one',
      );
    const checkKey = async (key: string) => {
      const { runId, role } = key === this.#originKey ? found : await this.#identify(candidate, key, false);
      if (role !== 'master' || runId === '') throw new Error("its client doesn't lead to a master");
      if (this.#keysByRunId.has(runId)) throw new Error('its client leads to the same server');
    };
    await Promise.any(this.#keysByRunId.values().map(checkKey)).catch(({ errors }: AggregateError) => {
      throw errors[0];
    });
  }

  #ask(key: string, onAnswer: (server: Server) => void): void {
    const remember = (server: Server) => {
      if (key === this.#originKey) this.#origin = server.origin;
      if (server.runId !== '') this.#keysByRunId.set(server.runId, key);
      onAnswer(server);
    };
    // The lock request behind it reports the error.
    this.#identify(this.#instance, key, true).then(remember, () => key === this.#originKey && this.expire());
  }

  async #identify(instance: InternalInstance, key: string, mayWrite: boolean): Promise<Server> {
    const tag = this.#world.randomName(16);
    const args = key === this.#originKey ? [tag, mayWrite ? tag : ''] : [tag];
    const reply = await instance.evaluate(IDENTIFY, [key], args, NEVER_ABORTED);
    const [repeated, runId = '', role = '', origin = ''] = String(reply).split(' ');
    if (repeated !== tag) throw new MismatchedReply();
    return { runId, role, origin };
  }
}
