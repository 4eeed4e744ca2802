/**
 * What is said of a target: a service or server on which scripts may run one day, and how it answers each kind of use that
 * not all servers allow. Rows are in targets.ts; who only asks them takes target.ts.
 */
import type { Release } from '../../compat/release.ts';

/** `some-nodes`: it depends on the node that the client happens to ask. `differs`: it runs, and does something else. */
export type Verdict = 'ok' | 'fails' | 'some-nodes' | 'differs' | 'unknown';

/** Where a fact is from. What vendors and users have written may be outdated, so reports show its date. */
export interface Source {
  readonly kind: 'tried' | 'source code' | 'page' | 'thread';
  readonly name: string;
  /** Year and month, or `undated`. */
  readonly date: string;
}

/** The kinds of use that not all servers allow. */
export type Rule =
  /** The script is called with 0 keys. */
  | 'keyless-call'
  /** The keys in KEYS are in several slots. */
  | 'several-slots'
  /** It is called with FCALL. */
  | 'function'
  /** Its first line is `#!lua`. */
  | 'shebang'
  /** Its first line has the flag no-cluster. */
  | 'no-cluster'
  /** Keys in KEYS are used, which is right, but the target also reads how that is written. */
  | 'declared-key'
  /** A key that is not in KEYS, in the slot of one that is. */
  | 'undeclared-key'
  /** A key that is not in KEYS, in another slot. */
  | 'foreign-key'
  /** The same, in a function or after `#!lua` without allow-cross-slot-keys. */
  | 'foreign-key-of-strict'
  /** One command with keys in several slots. */
  | 'command-across-slots'
  /** KEYS, SCAN and others, which look at all keys. */
  | 'whole-keyspace'
  /** SELECT of another database than 0. */
  | 'other-database'
  /** COPY to another database than 0. */
  | 'copy-to-database'
  /** SORT reads keys that a pattern forms, and they may be in other slots. */
  | 'sort-pattern'
  /** The same, with the tag of the sorted key. */
  | 'sort-pattern-in-slot'
  | 'command'
  | 'member'
  | 'flag';

export interface Fact {
  readonly verdict: Verdict;
  /**
   * The error that the target sends, or the part of it that is always the same; <key> and <command> are those of the use.
   * Undefined where it is not known.
   */
  readonly reply?: string | undefined;
  /** What happens instead, or what allows it all the same. */
  readonly note?: string | undefined;
  /** Default: that of the target. */
  readonly source?: Source | undefined;
}

/** Names that have a fact in common, separated by spaces. */
export type Named = readonly (readonly [names: string, fact: Fact])[];

/**
 * A cluster, managed service or Redis-compatible server whose restrictions on scripts tidelock knows. `cluster` means
 * Redis Cluster or Valkey Cluster, and `redis-enterprise` is an alias for `redis-cloud`.
 */
export type TargetName =
  | 'cluster'
  | 'elasticache-serverless'
  | 'memorydb'
  | 'elasticache'
  | 'memorystore'
  | 'azure-managed-redis'
  | 'redis-cloud'
  | 'redis-enterprise'
  | 'upstash'
  | 'dragonfly'
  | 'keydb'
  | 'garnet'
  | 'kvrocks'
  | 'tair'
  | 'envoy';

export interface Target {
  readonly name: TargetName;
  readonly aliases?: readonly TargetName[];
  readonly text: string;
  readonly source: Source;
  /** What is not here is fine. */
  readonly rules: Readonly<Partial<Record<Rule, Fact>>>;
  /** Commands that scripts cannot call there; `memory` means all of its subcommands. */
  readonly commands?: Named;
  /** Members of `redis` that are missing, such as `set_repl`. */
  readonly members?: Named;
  /** Fields that INFO doesn't have. */
  readonly missingInfo?: readonly string[];
  /** Flags of `#!lua` that it refuses. */
  readonly flags?: Named;
  /** The version of Redis whose commands it has; undefined if its commands are other ones. */
  readonly release?: Release;
  /** A flag in a comment `--!df flags=…` that allows keys that are not in KEYS. */
  readonly flagForKeys?: string;
  /** SHA1s of scripts that may use them without it. */
  readonly scriptsForKeys?: readonly string[];
  /** What holds for all scripts. */
  readonly remark?: string;
}
