/**
 * The walk's random writes. Most are derived from the command table, and run directly, in a transaction, in a script or
 * in a function. The rest are written by hand, for what a single request can't reach.
 */
import type * as fc from 'fast-check';
import { bytes } from '../../../../src/base/bytes.ts';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { type Command, FLAGS } from '../../../../src/embedded/core/command/command.ts';
import { keyPositions } from '../../../../src/embedded/core/command/key-spec.ts';
import { sampleOf } from '../../../support/property.ts';
import {
  dataCommands,
  RELAY,
  type Request,
  requestsFor,
  SEED_DATA,
} from '../../persistence/propagation/requests.ts';
import { seeded } from '../../persistence/propagation/round.ts';
import { DATABASES } from './dataset.ts';
import type { Dice, WeightedTable } from './dice.ts';

/** The walk lets exactly these times pass, so that it also meets keys in their last millisecond. */
export const SHORT_TTLS_MS = [10, 50, 100] as const;
/** Outlasts every walk on the real clock. */
export const LONG_TTL_SECONDS = '100000';

export interface WorkloadOptions {
  readonly compat?: CompatServer;
  /** Matches the requests that one of the servers doesn't support, or is known to replicate wrongly. */
  readonly avoids?: (request: Request) => boolean;
}

/** Where a burst of writes goes. */
export interface WriteScope {
  readonly db: string;
  /** A prefix for all keys, which puts them into one slot of a cluster. */
  readonly tag: string;
  /** Whether to use other databases too. Each SELECT in the stream hides a replica that had the wrong database. */
  readonly selects: boolean;
}

const SCRIPTS = {
  nonDeterministic:
    "redis.call('set', KEYS[1], redis.call('time')[2] .. math.random(99), 'PX', 50) redis.call('spop', KEYS[2])",
  failsHalfWay: "redis.call('append', KEYS[1], 'x') error('half-way')",
  copiesWithDump:
    "local dump = redis.call('dump', KEYS[1]) if dump then redis.call('restore', KEYS[2], 0, dump, 'REPLACE') end",
  // The reads delete expired keys and fields, which must be propagated all the same.
  readsWithoutReplication:
    "redis.set_repl(redis.REPL_NONE) redis.pcall('get', KEYS[1]) redis.pcall('hget', KEYS[2], 'a')",
  deletesPendingEntry:
    "local entry = redis.call('xpending', KEYS[1], 'a', '-', '+', 1)[1] if entry then redis.call('xdel', KEYS[1], entry[1]) end",
  // A snapshot writes collections of this size in several steps.
  addsLargeSet:
    "for i = 1, 1100 do redis.call('sadd', KEYS[1], 'm' .. i) end redis.call('pexpire', KEYS[1], 2000)",
  selectsDatabase: "redis.pcall('incr', KEYS[1]) redis.call('select', ARGV[1]) redis.pcall('incr', KEYS[1])",
};

/**
 * A lexicographic range over members with different scores is unspecified, and depends on the set's encoding. A read
 * such as SORT changes that on the master alone, also in Redis.
 */
const LEX_RANGE_WRITES = /^(ZREMRANGEBYLEX (?!.* - \+$)|ZRANGESTORE .* BYLEX)/;

interface Vocabulary {
  readonly commands: ReadonlyMap<string, Command>;
  readonly writes: readonly fc.Arbitrary<Request>[];
  readonly reads: readonly fc.Arbitrary<Request>[];
  readonly flushes: readonly fc.Arbitrary<Request>[];
}

const vocabularies = new Map<CompatServer | undefined, Vocabulary>();

function buildVocabulary(compat: CompatServer | undefined): Vocabulary {
  const { engine, payloads } = seeded(compat);
  const commands = dataCommands(engine.core);
  const select = (keeps: (command: Command) => boolean) =>
    commands.filter(keeps).map((command) => requestsFor(command, payloads));
  const isWrite = ({ mask }: Command) => (mask & FLAGS.write) !== 0;
  const isFlush = ({ name }: Command) => name.startsWith('flush');
  return {
    commands: new Map(
      [...engine.core.commands.values()]
        .flatMap((each) => each.subcommands ?? [each])
        .map((each) => [each.fullName, each]),
    ),
    writes: select((command) => isWrite(command) && !isFlush(command)),
    reads: select((command) => !isWrite(command)),
    flushes: select(isFlush),
  };
}

export class Workload {
  readonly #dice: Dice;
  readonly #avoids: (request: Request) => boolean;
  readonly #vocabulary: Vocabulary;

  constructor(dice: Dice, { compat, avoids = () => false }: WorkloadOptions) {
    this.#dice = dice;
    this.#avoids = (request) => LEX_RANGE_WRITES.test(request.join(' ')) || avoids(request);
    this.#vocabulary = vocabularies.get(compat) ?? buildVocabulary(compat);
    vocabularies.set(compat, this.#vocabulary);
  }

  /** Returns one request, or a transaction. */
  next(scope: WriteScope): readonly Request[] {
    const dice = this.#dice;
    const requests = this.#draw(scope);
    if (dice.chance(0.75)) return requests.map((request) => this.#withoutBlocking(request));
    if (dice.chance(0.5)) {
      const relay = dice.pick([
        ['EVAL', RELAY],
        ['FCALL', 'relay'],
      ]);
      return requests.map((request) => [...relay, '0', '2', ...request]);
    }
    const detour = scope.selects
      ? [['SELECT', dice.pick(DATABASES)], ...this.#draw(scope), ['SELECT', scope.db]]
      : [];
    return [['MULTI'], ...this.#draw(scope), ...detour, ...requests, ['EXEC']];
  }

  /** Returns a request that blocks until `wakeUp` arrives. */
  nextBlocking({ tag }: WriteScope): { readonly request: Request; readonly wakeUp: Request } {
    const [request, wakeUp] = this.#dice.pick([
      ['BLPOP list3 list1 0', 'RPUSH list3 a b'],
      ['BLMOVE list3 list2 LEFT RIGHT 0', 'RPUSH list3 a b'],
      ['BLMPOP 0 1 list3 RIGHT COUNT 2', 'RPUSH list3 a'],
      ['BZPOPMAX sorted-set3 0', 'ZADD sorted-set3 1 a 2 b'],
      ['BZMPOP 0 1 sorted-set3 MIN COUNT 2', 'ZADD sorted-set3 1 a'],
      ['XREADGROUP GROUP a waiter BLOCK 0 STREAMS stream1 >', 'XADD stream1 * a b'],
    ]);
    return { request: this.#addTag(request.split(' '), tag), wakeUp: this.#addTag(wakeUp.split(' '), tag) };
  }

  /** Returns writes of keys, fields or both that expire soon. */
  nextExpiring({ tag }: WriteScope): readonly Request[] {
    const ttl = this.#dice.pick(SHORT_TTLS_MS);
    const keys = ['SET string1 1 PX $'];
    const fields = ['hash1', 'hash3'].flatMap((key) => [`HSET ${key} a 1`, `HPEXPIRE ${key} $ FIELDS 1 a`]);
    const lines = this.#dice.pick([keys, fields, [...keys, ...fields]]);
    return this.#prepare(
      lines.map((line) => line.replace('$', String(ttl)).split(' ')),
      tag,
    );
  }

  #draw(scope: WriteScope): readonly Request[] {
    const [, generate] = this.#dice.pickWeighted(this.#generators);
    return this.#prepare(generate(scope), scope.tag);
  }

  readonly #generators: WeightedTable<(scope: WriteScope) => readonly Request[]> = {
    write: [240, () => this.#sample(this.#vocabulary.writes)],
    read: [20, () => this.#sample(this.#vocabulary.reads)],
    flush: [1, () => this.#sample(this.#vocabulary.flushes)],
    // Random writes wear the data down, and then most of them fail.
    refill: [30, () => this.#refill()],
    expire: [16, (scope) => this.nextExpiring({ ...scope, tag: '' })],
    handWritten: [70, () => [this.#handWritten()]],
    otherDatabase: [
      4,
      ({ selects }) =>
        selects ? [['EVAL', SCRIPTS.selectsDatabase, '1', 'counter', this.#dice.pick(DATABASES)]] : [],
    ],
    large: [
      1,
      () => [
        this.#dice.pick([
          ['EVAL', SCRIPTS.addsLargeSet, '1', 'large'],
          ['SET', 'large', 'x'.repeat(20_000), 'PX', '2000'],
        ]),
      ],
    ],
  };

  #sample(arbitraries: readonly fc.Arbitrary<Request>[]): readonly Request[] {
    return sampleOf(this.#dice.pick(arbitraries), { seed: this.#dice.below(2 ** 30), numRuns: 1 });
  }

  #refill(): readonly Request[] {
    const [name, first, second] = this.#dice.pick(SEED_DATA);
    if (name === 'FUNCTION') return SEED_DATA.filter((request) => request[0] === name);
    const key = name === 'XGROUP' ? second : first;
    return key === 'GROUP' ? [] : [['DEL', key!], ...SEED_DATA.filter((request) => request.includes(key!))];
  }

  #handWritten(): Request {
    const dice = this.#dice;
    const key = (type: string) => `${type}${dice.pick([1, 2])}`;
    const anyKey = () => key(dice.pick(['string', 'hash', 'list', 'set', 'sorted-set', 'stream']));
    return dice.pick<() => Request>([
      // These show a write that is applied twice, or to a value that should have expired.
      () => ['INCR', dice.pick(['counter', 'string1'])],
      () => ['HINCRBY', dice.pick(['hash1', 'hash3']), 'a', '1'],
      () => ['PEXPIRE', anyKey(), String(dice.pick(SHORT_TTLS_MS))],
      () => ['HEXPIRE', key('hash'), LONG_TTL_SECONDS, 'FIELDS', '1', 'b'],
      () => ['HSETEX', key('hash'), 'EX', LONG_TTL_SECONDS, 'FIELDS', '1', 'c', '1'],
      () => ['XADD', key('stream'), ...dice.pick([[], ['MAXLEN', '~', '3']]), '*', 'a', 'b'],
      () => ['XREADGROUP', 'GROUP', 'a', dice.pick(['a', 'b']), 'COUNT', '2', 'STREAMS', key('stream'), '>'],
      () => ['PUBLISH', 'news', 'a'],
      () => ['EVAL', SCRIPTS.nonDeterministic, '2', key('string'), key('set')],
      () => ['EVAL', SCRIPTS.failsHalfWay, '1', key('string')],
      () => ['EVAL', SCRIPTS.copiesWithDump, '2', anyKey(), anyKey()],
      () => ['EVAL', SCRIPTS.readsWithoutReplication, '2', 'string1', 'hash1'],
      () => ['EVAL', SCRIPTS.deletesPendingEntry, '1', key('stream')],
    ])();
  }

  #prepare(requests: readonly Request[], tag: string): readonly Request[] {
    return requests.filter((request) => !this.#avoids(request)).map((request) => this.#addTag(request, tag));
  }

  #addTag(request: Request, tag: string): Request {
    if (tag === '') return request;
    const positions = keyPositions(this.#findCommand(request)?.keys ?? [], request.map(bytes));
    return request.map((word, at) => (positions?.includes(at) ? `${tag}${word}` : word));
  }

  /** A blocking command would hold up the requests behind it, except in a script. */
  #withoutBlocking(request: Request): Request {
    const blocks = ((this.#findCommand(request)?.mask ?? 0) & FLAGS.blocking) !== 0;
    const isStreamRead = request[0]!.startsWith('XREAD');
    if (!blocks || (isStreamRead && !request.includes('BLOCK'))) return request;
    return ['EVAL', RELAY, '0', '2', ...request];
  }

  #findCommand([name = '', subcommand = '']: Request): Command | undefined {
    const { commands } = this.#vocabulary;
    return commands.get(name.toLowerCase()) ?? commands.get(`${name}|${subcommand}`.toLowerCase());
  }
}
