/** XTRIM, and the trimming options that it shares with XADD. */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import {
  MAX_STREAM_ID,
  MIN_STREAM_ID,
  nextStreamId,
  type StreamId,
} from '../../../base/structs/stream-id.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Config } from '../../core/parameter/config.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { formatStreamId } from '../../keyspace/value/stream/id.ts';
import { lookUpStreamForWrite, type Stream } from '../../keyspace/value/stream/stream.ts';
import { idArg } from './id.ts';

const MAXLEN_AND_MINID = new ErrorReply(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const NO_STRATEGY = new ErrorReply('ERR syntax error, XTRIM must be called with a trimming strategy');
const LIMIT_WITHOUT_STRATEGY = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const LIMIT_WITHOUT_APPROXIMATE = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without the special ~ option',
);
const NEGATIVE_MAXLEN = new ErrorReply('ERR The MAXLEN argument must be >= 0.');
const NEGATIVE_LIMIT = new ErrorReply('ERR The LIMIT argument must be >= 0.');

/** The maximum number of chunks that an approximate trim removes if LIMIT is not given. */
const DEFAULT_CHUNKS_PER_TRIM = 100;
/** The default LIMIT, in entries, when `stream-node-max-entries` is 0 (unlimited). */
const FALLBACK_TRIM_LIMIT = 10_000;
const MAX_DEFAULT_TRIM_LIMIT = 1_000_000;

const REFERENCE_POLICIES = ['KEEPREF', 'DELREF', 'ACKED'] as const;
/**
 * How a deletion treats the references that consumer groups hold to an entry. KEEPREF leaves them, DELREF removes them
 * too, and ACKED only deletes entries that every group has read and acknowledged.
 */
export type ReferencePolicy = (typeof REFERENCE_POLICIES)[number];
export const POLICY_SYNTAX = `condition!one(${REFERENCE_POLICIES.join('|')})`;

/** Returns the policy that an argument names, if any. */
export function parsePolicy(argument: ByteString | undefined): ReferencePolicy | undefined {
  return REFERENCE_POLICIES.find((name) => isKeyword(argument, name));
}

/** Which entries to keep. */
export interface TrimStrategy {
  /** The number of newest entries to keep (MAXLEN), or the lowest ID to keep (MINID). */
  readonly threshold: number | StreamId;
  readonly approximate: boolean;
  /** The index of the threshold argument in the request. */
  readonly thresholdIndex: number;
}

/** Parses the trimming options one at a time, and applies them. */
export class TrimOptions {
  strategy: TrimStrategy | undefined;
  limit: number | undefined;
  policy: ReferencePolicy | undefined;
  readonly #ctx: Context;
  /** The last entry that an ACKED trim removed. */
  #lastRemovedId: StreamId | undefined;

  constructor(ctx: Context) {
    this.#ctx = ctx;
  }

  /**
   * Parses the option at index `at`. Returns the index after it, or `at` if it is not a trimming option.
   * @throws ErrorReply if the option's value is invalid
   */
  parseOption(argv: Argv, at: number): number {
    const argument = arg(argv, at);
    const hasValue = at + 1 < argv.length;
    if (hasValue && (isKeyword(argument, 'MAXLEN') || isKeyword(argument, 'MINID')))
      return this.#readThreshold(argv, at);
    if (!hasValue || !isKeyword(argument, 'LIMIT')) return this.#tryReadPolicy(argument) ? at + 1 : at;
    this.limit = integerArg(arg(argv, at + 1));
    if (this.limit < 0) throw NEGATIVE_LIMIT;
    return at + 2;
  }

  /**
   * Validates the combination of options. Call this after all of them have been parsed.
   * @throws ErrorReply if they conflict
   */
  validate(mustTrim: boolean): void {
    if (this.strategy === undefined && (this.limit ?? 0) !== 0) throw LIMIT_WITHOUT_STRATEGY;
    if (this.strategy === undefined && mustTrim) throw NO_STRATEGY;
    // Some Redis versions leave LIMIT in the command when they propagate an approximate trim as an exact one.
    if (this.limit !== undefined && this.strategy?.approximate !== true && !this.#ctx.keyspace.isReplaying)
      throw LIMIT_WITHOUT_APPROXIMATE;
  }

  /** Trims the stream and returns how many entries were removed. */
  trimStream(stream: Stream): number {
    if (this.strategy === undefined) return 0;
    const { threshold, approximate } = this.strategy;
    const limit = approximate ? (this.limit ?? defaultTrimLimit(this.#ctx.config)) : 0;
    const isPlain = this.policy === undefined || this.policy === 'KEEPREF';
    const options = {
      approximate,
      limit,
      mayRemove: isPlain ? undefined : (id: StreamId) => this.#applyReferencePolicy(stream, id),
    };
    return typeof threshold === 'number'
      ? stream.log.trimToLength(threshold, options)
      : stream.log.trimBefore(threshold, options);
  }

  /**
   * Returns the arguments of an exact trim that is equivalent to the approximate trim just performed, for propagation.
   * LIMIT is omitted, because an exact trim does not allow it. ACKED leaves gaps, so a length wouldn't identify the
   * entries that it removed.
   */
  exactTrimArgs(argv: Argv, stream: Stream): readonly string[] {
    const { threshold: keep, thresholdIndex } = this.strategy as TrimStrategy;
    if (this.policy === 'ACKED') {
      const end = this.#lastRemovedId === undefined ? MIN_STREAM_ID : nextStreamId(this.#lastRemovedId);
      return ['MINID', '=', formatStreamId(end ?? MAX_STREAM_ID), this.policy];
    }
    const firstKept = stream.size === 0 ? MAX_STREAM_ID : stream.firstId();
    const threshold = typeof keep === 'number' ? String(stream.size) : formatStreamId(firstKept);
    return [
      arg(argv, thresholdIndex - 2),
      '=',
      threshold,
      ...(this.policy === undefined ? [] : [this.policy]),
    ];
  }

  /** Applies DELREF or ACKED to an entry, and returns whether it may be removed. */
  #applyReferencePolicy(stream: Stream, id: StreamId): boolean {
    if (this.policy === 'DELREF') for (const group of stream.groups) group.acknowledge(id);
    else if (stream.isReferenced(id)) return false;
    this.#lastRemovedId = id;
    return true;
  }

  #tryReadPolicy(argument: ByteString): boolean {
    if (this.policy !== undefined || !this.#ctx.compat.trimsByReferences) return false;
    this.policy = parsePolicy(argument);
    return this.policy !== undefined;
  }

  #readThreshold(argv: Argv, at: number): number {
    if (this.strategy !== undefined) throw MAXLEN_AND_MINID;
    const mark = arg(argv, at + 1);
    const isMarked = at + 2 < argv.length && (mark === '~' || mark === '=');
    const thresholdIndex = isMarked ? at + 2 : at + 1;
    const threshold = isKeyword(arg(argv, at), 'MAXLEN')
      ? maxLenArg(arg(argv, thresholdIndex))
      : idArg(arg(argv, thresholdIndex));
    this.strategy = { threshold, approximate: isMarked && mark === '~', thresholdIndex };
    return thresholdIndex + 1;
  }
}

function maxLenArg(text: ByteString): number {
  const length = integerArg(text);
  if (length < 0) throw NEGATIVE_MAXLEN;
  return length;
}

function defaultTrimLimit(config: Config): number {
  const limit = DEFAULT_CHUNKS_PER_TRIM * config['stream-node-max-entries'];
  return limit > 0 ? Math.min(limit, MAX_DEFAULT_TRIM_LIMIT) : FALLBACK_TRIM_LIMIT;
}

export const xtrim = command(
  {
    name: 'xtrim',
    summary: 'Trims the oldest entries from a stream, by length or by ID.',
    since: '5.0.0',
    group: 'stream',
    complexity: 'O(n) where n is the number of entries removed',
    arity: -4,
    flags: 'write',
    acl: 'write stream slow',
    tips: ['nondeterministic_output'],
    keys: [keyAt(1, 'RW DELETE')],
    syntax: `key trim(strategy(MAXLEN|MINID +6.2.0) [operator(equal==|approximately=~)] threshold [LIMIT count +6.2.0]) [${POLICY_SYNTAX} +8.2.0]`,
    reply: 'integer',
  },
  (ctx, argv) => {
    const options = new TrimOptions(ctx);
    for (let at = 2; at < argv.length;) {
      const end = options.parseOption(argv, at);
      if (end === at) throw SYNTAX_ERROR;
      at = end;
    }
    options.validate(true);
    const stream = lookUpStreamForWrite(ctx, argv[1]);
    return stream === undefined ? 0 : trim(ctx, argv, options, stream);
  },
);

function trim(ctx: Context, argv: Argv<-4>, options: TrimOptions, stream: Stream): number {
  const removed = options.trimStream(stream);
  if (removed === 0) return 0;
  const key = argv[1];
  ctx.recordWrite('t', 'xtrim', key, removed);
  if (options.strategy?.approximate === true)
    ctx.propagateAs(argv[0], key, ...options.exactTrimArgs(argv, stream));
  return removed;
}
