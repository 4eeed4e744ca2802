/**
 * Stats: the counters shown by INFO. Reading the clock costs as much as a GET, so only a sample of calls is timed (see
 * observe/command-observer.ts). Each sample is also used as the estimate for the untimed calls before it.
 */
import type { Command } from '../command/command.ts';
import type { Config } from '../parameter/config.ts';
import { ErrorCounts } from './error-counts.ts';
import { Histogram } from './histogram.ts';

/** The counters for which INFO also shows a per-second rate. */
const RATE_COUNTERS = [
  'commandsProcessed',
  'inputBytes',
  'outputBytes',
  'masterBytes',
  'replicaBytes',
] as const;
type RateCounter = (typeof RATE_COUNTERS)[number];

function mapRateCounters(count: (name: RateCounter) => number): Readonly<Record<RateCounter, number>> {
  return Object.fromEntries(RATE_COUNTERS.map((name) => [name, count(name)])) as Record<RateCounter, number>;
}

export class Stats {
  commandsProcessed = 0;
  connectionsReceived = 0;
  rejectedConnections = 0;
  expiredKeys = 0;
  /** The part of `expiredKeys` that the cron has deleted. */
  activelyExpiredKeys = 0;
  evictedKeys = 0;
  evictedClients = 0;
  /** Changes since the last save (rdb_changes_since_last_save in INFO). */
  unsavedChanges = 0;
  inputBytes = 0;
  outputBytes = 0;
  /** The part of `inputBytes` received from a master, and the part of `outputBytes` sent to replicas. */
  masterBytes = 0;
  replicaBytes = 0;
  errorReplies = 0;
  /** The number of commands from the master that failed on this replica. */
  unexpectedErrors = 0;
  /** The number of module values created so far. Used to give each one the ID that VINFO shows. */
  moduleValueCount = 0;
  /** Replica synchronisations: full, partial, and partial ones refused because the backlog no longer had the data. */
  fullSyncs = 0;
  partialSyncs = 0;
  refusedPartialSyncs = 0;
  /** The number of reads from and writes to connections. */
  socketReadCount = 0;
  socketWriteCount = 0;
  /** Total time spent on active expiration. */
  expiryMs = 0;
  /** Per-second rates, refreshed by the cron. */
  rates = mapRateCounters(() => 0);
  #lastRateCounts = this.rates;
  #lastCountedAtMs = 0;
  readonly hits = { found: 0, missed: 0 };
  readonly errorsByCode = new ErrorCounts();
  /** Per-command counters, indexed by command ID. A call is counted when it finishes. */
  readonly callCountsByCommandId: Float64Array;
  readonly failedCallsById: Float64Array;
  readonly rejectedCallsById: Float64Array;
  /** For each command, the call count at which the next timed sample is due. */
  readonly nextSampleCallById: Float64Array;
  /** For each command, the argument count above which a request is always timed. */
  readonly maxUntimedArguments: Float64Array;
  /**
   * For each command: the number of calls with a measured or estimated duration, their total in µs, and the last
   * measurement.
   */
  readonly #timedCallsById: Float64Array;
  readonly #totalMicrosById: Float64Array;
  readonly #lastMicrosById: Float64Array;
  readonly #latencyHistogramsById: (Histogram | undefined)[] = [];

  readonly #config: Config;

  /** @param idCount the number of command IDs in the command table */
  constructor(idCount: number, config: Config) {
    this.#config = config;
    this.callCountsByCommandId = new Float64Array(idCount);
    this.failedCallsById = new Float64Array(idCount);
    this.rejectedCallsById = new Float64Array(idCount);
    this.nextSampleCallById = new Float64Array(idCount);
    this.maxUntimedArguments = new Float64Array(idCount);
    this.#timedCallsById = new Float64Array(idCount);
    this.#totalMicrosById = new Float64Array(idCount);
    this.#lastMicrosById = new Float64Array(idCount);
  }

  /** Counts a finished call. */
  countCall({ id }: Command): void {
    this.commandsProcessed++;
    this.callCountsByCommandId[id] = this.callCountsByCommandId[id]! + 1;
  }

  /** Fast check: true if the observer definitely won't time a call with this many arguments. */
  canSkipTiming({ id }: Command, argCount: number): boolean {
    return (
      this.callCountsByCommandId[id]! < this.nextSampleCallById[id]! &&
      argCount <= this.maxUntimedArguments[id]!
    );
  }

  /** Records a sampled duration in µs, and uses it as the estimate for the untimed calls since the previous sample. */
  addDurationSample(command: Command, micros: number): void {
    const { id } = command;
    this.#lastMicrosById[id] = micros;
    const untimed = this.callCountsByCommandId[id]! - this.#timedCallsById[id]!;
    this.#recordDuration(command, micros, Math.max(1, untimed));
  }

  /** Records the duration of one call, in µs. */
  addCallDuration(command: Command, micros: number): void {
    this.#recordDuration(command, micros, 1);
  }

  #recordDuration({ id }: Command, micros: number, calls: number): void {
    this.#timedCallsById[id] = this.#timedCallsById[id]! + calls;
    this.#totalMicrosById[id] = this.#totalMicrosById[id]! + micros * calls;
    if (!this.#config['latency-tracking']) return;
    this.#latencyHistogramsById[id] ??= new Histogram();
    this.#latencyHistogramsById[id].add(Math.floor(micros) * 1000, calls);
  }

  /** Returns the estimated total duration of all calls to a command, in µs. */
  totalMicrosOf({ id }: Command): number {
    const untimed = Math.max(0, this.callCountsByCommandId[id]! - this.#timedCallsById[id]!);
    return this.#totalMicrosById[id]! + untimed * this.#lastMicrosById[id]!;
  }

  /** Returns a command's latency histogram, or undefined if no call was timed or `latency-tracking` is off. */
  histogramOf(command: Command): Histogram | undefined {
    const { id } = command;
    const histogram = this.#latencyHistogramsById[id];
    const untimed = this.callCountsByCommandId[id]! - this.#timedCallsById[id]!;
    if (histogram !== undefined && untimed > 0)
      this.#recordDuration(command, this.#lastMicrosById[id]!, untimed);
    return histogram;
  }

  countError(code: string): void {
    this.errorReplies++;
    this.errorsByCode.add(code);
  }

  /** Updates `rates`; called by the cron. */
  measureRates(nowMs: number): void {
    const before = this.#lastRateCounts;
    const seconds = (nowMs - this.#lastCountedAtMs) / 1000;
    if (seconds <= 0) return;
    this.#resetRateBaseline(nowMs);
    this.rates = mapRateCounters((name) => (this[name] - before[name]) / seconds);
  }

  #resetRateBaseline(nowMs: number): void {
    this.#lastRateCounts = mapRateCounters((name) => this[name]);
    this.#lastCountedAtMs = nowMs;
  }

  /** Implements CONFIG RESETSTAT. */
  reset(): void {
    this.commandsProcessed = 0;
    this.connectionsReceived = 0;
    this.rejectedConnections = 0;
    this.expiredKeys = 0;
    this.activelyExpiredKeys = 0;
    this.evictedKeys = 0;
    this.evictedClients = 0;
    this.inputBytes = 0;
    this.outputBytes = 0;
    this.masterBytes = 0;
    this.replicaBytes = 0;
    this.errorReplies = 0;
    this.unexpectedErrors = 0;
    this.fullSyncs = 0;
    this.partialSyncs = 0;
    this.refusedPartialSyncs = 0;
    this.socketReadCount = 0;
    this.socketWriteCount = 0;
    this.expiryMs = 0;
    this.#resetRateBaseline(this.#lastCountedAtMs);
    this.hits.found = 0;
    this.hits.missed = 0;
    this.errorsByCode.clear();
    this.#latencyHistogramsById.length = 0;
    for (const counter of [
      this.callCountsByCommandId,
      this.failedCallsById,
      this.rejectedCallsById,
      this.nextSampleCallById,
    ])
      counter.fill(0);
    for (const counter of [this.#timedCallsById, this.#totalMicrosById, this.#lastMicrosById])
      counter.fill(0);
  }
}
