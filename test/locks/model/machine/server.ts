/**
 * Runs the shipped Lua scripts on an engine, as a pure function: (data, host, call) → (data, reply, messages). Data sets
 * and results are interned, so each distinct call runs once, however many states reach it.
 *
 * The engine supplies the data commands and the clock. A prelude answers the commands that describe the server itself
 * (INFO, CLUSTER, PUBSUB) from the modelled host, and collects what a script publishes.
 */
import type { World } from '../../../../src/base/world.ts';
import type { Script } from '../../../../src/client/transport/script.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { TAG, takesTag, untag } from '../../../support/redlock/reply-tag.ts';

export interface Entry {
  readonly key: string;
  /** `raw` is a string that was modified in place, which is how the witness is encoded until it is reloaded. */
  readonly type: 'string' | 'raw' | 'hash' | 'zset';
  /** The string, the fields and values of a hash, or the scores and members of a sorted set. */
  readonly words: readonly string[];
  /** On the server's clock; -1 without a TTL. */
  readonly expiresAtMs: number;
}

export interface Dataset {
  readonly id: number;
  readonly entries: readonly Entry[];
}

/** Everything about a server that a script can observe, other than its data. */
export interface Host {
  readonly nowMs: number;
  /** The reply to INFO; false if scripts may not call it. */
  readonly info: string | false;
  /** Whether INFO is refused by an ACL, rather than to all scripts. */
  readonly hasAcl: boolean;
  readonly allowsObject: boolean;
  readonly allowsPubsub: boolean;
  /** The reply to CLUSTER MYID; false outside a cluster. */
  readonly node: string | false;
  /** The reply to CLUSTER INFO. */
  readonly cluster: string;
  /** One entry for each subscription. */
  readonly channels: readonly string[];
}

export interface ScriptCall {
  /** Equal calls have equal IDs. */
  readonly id: number;
  readonly keys: readonly string[];
  /** Without the tag, which would make all calls different. The runner adds one, and checks that the reply repeats it. */
  readonly args: readonly string[];
}

export interface ScriptOutcome {
  readonly entries: readonly Entry[];
  readonly reply: string | number;
  readonly isError: boolean;
  readonly published: readonly (readonly [channel: string, message: string])[];
}

export type ScriptResult = Omit<ScriptOutcome, 'entries'> & { readonly data: Dataset };

/** The suffix of the key in which the prelude keeps the witness as the AOF has it. */
const IN_AOF = ':aof';

const PRELUDE = `
local host, real, published, repl = cjson.decode(table.remove(ARGV)), redis, {}, redis.REPL_ALL
local function subscribers(channel)
  local count = 0
  for _, name in ipairs(host.channels) do count = count + (name == channel and 1 or 0) end
  return count
end
local function via(call)
  return function(name, ...)
    local first, second, third = ...
    if name == 'INFO' then return host.info or { err = host.hasAcl and 'NOPERM' or 'ERR unknown command' }
    elseif name == 'CLUSTER' then return host.node and (first == 'INFO' and host.cluster or host.node) or { err = 'ERR cluster support disabled' }
    elseif name == 'OBJECT' and not host.allowsObject then return { err = 'NOPERM' }
    elseif name == 'PUBSUB' and not host.allowsPubsub then return { err = 'NOPERM' }
    elseif name == 'PUBSUB' then
      local counts = (first == 'SHARDNUMSUB') == (host.node ~= false)
      return { second, counts and subscribers(second) or 0, third, counts and subscribers(third) or 0 }
    elseif name == 'PUBLISH' or name == 'SPUBLISH' then
      published[#published + 1] = { first, second }
      return subscribers(first)
    elseif name == 'SET' and repl ~= real.REPL_NONE and string.find(first, ':memory$') then
      real.call('SET', first .. '${IN_AOF}', second)
    end
    return call(name, ...)
  end
end
local redis = {
  call = via(real.call), pcall = via(real.pcall), set_repl = function(mode) repl = mode end,
  sha1hex = real.sha1hex, error_reply = function(text) return text end,
  REPL_ALL = real.REPL_ALL, REPL_AOF = real.REPL_AOF, REPL_NONE = real.REPL_NONE,
}
local function script()
`;

/** Wraps a script so that it takes a Host as its last argument, and also returns what it has published. */
export function withHostPrelude(source: string): string {
  return `${PRELUDE}${source}\nend\nreturn { script() or false, published }`;
}

/** Removes the tag. The prelude returns a script's own error as a string, because that can't be part of an array. */
export function readReply(reply: string | number | null): Pick<ScriptOutcome, 'reply' | 'isError'> {
  const isError = String(reply).startsWith('UNSUPPORTED');
  return { reply: isError ? String(reply) : untag(reply), isError };
}

export class ScriptRunner {
  readonly empty: Dataset;
  readonly #datasets = new Map<string, Dataset>();
  /** The results of each script, by SHA1. */
  readonly #results = new Map<
    string,
    { readonly sha1: string; readonly byCall: Map<string, ScriptResult> }
  >();
  readonly #engine: Engine;
  /** The keys that the last call has left in the engine. */
  #keys: readonly string[] = [];
  #nowMs = 0;

  constructor() {
    const world: World = {
      nowMs: () => this.#nowMs,
      nowMicros: () => this.#nowMs * 1_000,
      monotonicMs: () => 0,
      random: () => 0,
      randomName: (bytes) => '0'.repeat(2 * bytes),
      setTimer: () => ({ cancel: () => {} }),
      defer: () => {},
    };
    this.#engine = new Engine({ world, databases: 1 });
    this.empty = this.intern([]);
  }

  /** @param hostKey identifies `host`, which is only created if the result isn't known yet */
  run(script: Script, data: Dataset, call: ScriptCall, hostKey: string, host: () => Host): ScriptResult {
    const { byCall } = this.#resultsOf(script);
    const key = `${data.id} ${call.id} ${hostKey}`;
    let result = byCall.get(key);
    if (result === undefined) {
      const { entries, ...outcome } = this.evaluate(script, data.entries, call, host());
      result = { ...outcome, data: this.intern(entries) };
      byCall.set(key, result);
    }
    return result;
  }

  /** Drops the results of a script that won't run again. */
  forget({ sha1 }: Script): void {
    this.#results.delete(sha1);
  }

  /** Drops all results and data sets, but keeps the compiled scripts. Call IDs may then be used again. */
  reset(): this {
    for (const { byCall } of this.#results.values()) byCall.clear();
    this.#datasets.clear();
    this.#datasets.set('', this.empty);
    return this;
  }

  intern(entries: readonly Entry[]): Dataset {
    const text = entries
      .map(({ key, type, words, expiresAtMs }) => `${key} ${type} ${words} ${expiresAtMs}`)
      .join();
    let data = this.#datasets.get(text);
    if (data === undefined) {
      data = { id: this.#datasets.size, entries };
      this.#datasets.set(text, data);
    }
    return data;
  }

  /** Returns the data as another process has it after replication, or after loading a snapshot or the AOF. */
  copy({ entries }: Dataset, from: 'snapshot' | 'aof'): Dataset {
    const inAof = (key: string) =>
      entries.find((entry) => from === 'aof' && entry.key === key + IN_AOF)?.words;
    return this.intern(
      entries.map((entry) =>
        entry.type === 'raw' ? { ...entry, type: 'string', words: inAof(entry.key) ?? entry.words } : entry,
      ),
    );
  }

  #resultsOf(script: Script) {
    let results = this.#results.get(script.sha1);
    if (results === undefined) {
      const sha1 = String(this.#engine.call('SCRIPT', 'LOAD', withHostPrelude(script.source)));
      results = { sha1, byCall: new Map() };
      this.#results.set(script.sha1, results);
    }
    return results;
  }

  /** Runs a script without caching its result. */
  evaluate(
    script: Script,
    before: readonly Entry[],
    { keys, args }: Omit<ScriptCall, 'id'>,
    host: Host,
  ): ScriptOutcome {
    const { sha1 } = this.#resultsOf(script);
    // Only the keys that the call names are loaded, which is much faster. A fault names none, and may use any.
    const isNamed = ({ key }: Entry) => keys.length === 0 || keys.includes(key.replace(IN_AOF, ''));
    const live = before.filter(({ expiresAtMs }) => expiresAtMs < 0 || expiresAtMs >= host.nowMs);
    const dump = () => this.#dump(live.filter((entry) => !isNamed(entry)));
    this.#nowMs = host.nowMs;
    this.#load(live.filter(isNamed));
    try {
      const tags = takesTag(script) ? [TAG] : [];
      const result = this.#engine.evalsha(sha1, keys, [...args, ...tags, JSON.stringify(host)]);
      const [reply, published] = result as unknown as [string | number | null, ScriptResult['published']];
      const read = tags.length > 0 ? readReply(reply) : { reply: reply ?? '', isError: false };
      return { entries: dump(), ...read, published };
    } catch (error) {
      // The message names the script's SHA1 and line, which would make equal failures of two mutants look different.
      const reply = String((error as Error).message).replace(/ script: .*/, '');
      return { entries: dump(), reply, isError: true, published: [] };
    }
  }

  #load(entries: readonly Entry[]): void {
    const engine = this.#engine;
    if (this.#keys.length > 0) engine.call('DEL', ...this.#keys);
    for (const { key, type, words, expiresAtMs } of entries) {
      engine.call(type === 'hash' ? 'HSET' : type === 'zset' ? 'ZADD' : 'SET', key, ...words);
      if (type === 'raw') engine.call('SETRANGE', key, 0, words[0] ?? '');
      // PEXPIREAT deletes a key in its last millisecond, whereas an existing key survives it.
      if (expiresAtMs >= 0) this.#expire(key, expiresAtMs);
    }
  }

  #expire(key: string, atMs: number): void {
    this.#nowMs--;
    this.#engine.call('PEXPIREAT', key, atMs);
    this.#nowMs++;
  }

  #dump(others: readonly Entry[]): readonly Entry[] {
    this.#keys = this.#engine.call('KEYS', '*') as string[];
    const entries = [...others, ...this.#keys.map((key) => readEntry(this.#engine, key))];
    return entries.sort((a, b) => (a.key < b.key ? -1 : 1));
  }
}

/** Reads a key that exists. */
export function readEntry(engine: Engine, key: string): Entry {
  const expiresAtMs = Number(engine.call('PEXPIRETIME', key));
  const type = engine.call('TYPE', key);
  if (type === 'hash') {
    const fields = Object.entries(engine.call('HGETALL', key) as Record<string, string>);
    return { key, type, words: fields.sort().flat(), expiresAtMs };
  }
  if (type === 'zset') {
    const members = engine.call('ZRANGE', key, 0, -1, 'WITHSCORES') as [string, number][];
    return { key, type, words: members.flatMap(([member, score]) => [String(score), member]), expiresAtMs };
  }
  const value = String(engine.call('GET', key));
  const isRaw = value === '1' && engine.call('OBJECT', 'ENCODING', key) === 'raw';
  return { key, type: isRaw ? 'raw' : 'string', words: [value], expiresAtMs };
}

/** Returns a field of a hash. */
export function fieldOf(entry: Entry | undefined, field: string): string | undefined {
  const index = entry?.words.findIndex((word, at) => at % 2 === 0 && word === field) ?? -1;
  return index < 0 ? undefined : entry?.words[index + 1];
}
