/**
 * Stats: the counters that INFO shows. Reading the clock costs as much as a GET, so only some calls of a command are
 * timed (observe/observer.ts says which): each stands for the untimed ones before it.
 */
import type { Command } from '../command/command.ts';
import type { Config } from '../parameter/config.ts';
import { ErrorCounts } from './error-counts.ts';
import { Histogram } from './histogram.ts';

/** The counters of which INFO also shows what happened in a second. */
const RATED = ['commandsProcessed', 'inputBytes', 'outputBytes', 'masterBytes', 'replicaBytes'] as const;
type Rated = (typeof RATED)[number];

function ofRated(count: (name: Rated) => number): Readonly<Record<Rated, number>> {
  return Object.fromEntries(RATED.map((name) => [name, count(name)])) as Record<Rated, number>;
}

export class Stats {
  commandsProcessed = 0;
  connectionsReceived = 0;
  rejectedConnections = 0;
  expiredKeys = 0;
  evictedKeys = 0;
  evictedClients = 0;
  /** Since the last save, as INFO's rdb_changes_since_last_save. */
  unsavedChanges = 0;
  inputBytes = 0;
  outputBytes = 0;
  /** The part of these bytes that came from a master, and that went to replicas. */
  masterBytes = 0;
  replicaBytes = 0;
  errorReplies = 0;
  /** Commands of a master that have failed here. */
  unexpectedErrors = 0;
  totalBlocked = 0;
  /** How many values of modules there have been: each has a number, which VINFO shows. */
  moduleValues = 0;
  /** Synchronisations with replicas: with all data, with the missing ones, and how often those were gone. */
  fullSyncs = 0;
  partialSyncs = 0;
  refusedPartialSyncs = 0;
  /** How often something was read from a connection, and written to one. */
  reads = 0;
  writes = 0;
  /** The time that removing expired keys has taken. */
  expiryMs = 0;
  /** What happened in a second, refreshed by the cron. */
  rates = ofRated(() => 0);
  #counted = this.rates;
  #countedAtMs = 0;
  readonly hits = { found: 0, missed: 0 };
  readonly errorsByCode = new ErrorCounts();
  /** Counters of each command, by its id. A call counts when it is over. */
  readonly calls: Float64Array;
  readonly failed: Float64Array;
  readonly rejected: Float64Array;
  /** From which number of calls on the next one is timed. */
  readonly timedFrom: Float64Array;
  /** A request of more words is timed, whatever their number. */
  readonly shortWords: Float64Array;
  /** How many calls a known or an estimated time, the sum of these times, and the last one that was measured, µs. */
  readonly #timedCalls: Float64Array;
  readonly #micros: Float64Array;
  readonly #lastMicros: Float64Array;
  readonly #histograms: (Histogram | undefined)[] = [];

  readonly #config: Config;

  /** @param idCount how many ids the command table has given */
  constructor(idCount: number, config: Config) {
    this.#config = config;
    this.calls = new Float64Array(idCount);
    this.failed = new Float64Array(idCount);
    this.rejected = new Float64Array(idCount);
    this.timedFrom = new Float64Array(idCount);
    this.shortWords = new Float64Array(idCount);
    this.#timedCalls = new Float64Array(idCount);
    this.#micros = new Float64Array(idCount);
    this.#lastMicros = new Float64Array(idCount);
  }

  /** A command has run. */
  count({ id }: Command): void {
    this.commandsProcessed++;
    this.calls[id] = (this.calls[id] as number) + 1;
  }

  /** Whether a call of so many words is surely none that the observer wants to time. */
  isUntimed({ id }: Command, words: number): boolean {
    return (
      (this.calls[id] as number) < (this.timedFrom[id] as number) && words <= (this.shortWords[id] as number)
    );
  }

  /** Adds the time of the last call, µs, which stands for the untimed calls before it, too. */
  addSample(command: Command, micros: number): void {
    const { id } = command;
    this.#lastMicros[id] = micros;
    const untimed = (this.calls[id] as number) - (this.#timedCalls[id] as number);
    this.#add(command, micros, Math.max(1, untimed));
  }

  /** Adds the time of a single call, µs. */
  addCall(command: Command, micros: number): void {
    this.#add(command, micros, 1);
  }

  #add({ id }: Command, micros: number, calls: number): void {
    this.#timedCalls[id] = (this.#timedCalls[id] as number) + calls;
    this.#micros[id] = (this.#micros[id] as number) + micros * calls;
    if (!this.#config['latency-tracking']) return;
    this.#histograms[id] ??= new Histogram();
    this.#histograms[id].add(Math.floor(micros) * 1000, calls);
  }

  /** The time of all calls of a command, µs. */
  microsOf({ id }: Command): number {
    const untimed = Math.max(0, (this.calls[id] as number) - (this.#timedCalls[id] as number));
    return (this.#micros[id] as number) + untimed * (this.#lastMicros[id] as number);
  }

  /** How long the calls of a command took; undefined when none was timed, or `latency-tracking` is off. */
  histogramOf(command: Command): Histogram | undefined {
    const { id } = command;
    const histogram = this.#histograms[id];
    const untimed = (this.calls[id] as number) - (this.#timedCalls[id] as number);
    if (histogram !== undefined && untimed > 0) this.#add(command, this.#lastMicros[id] as number, untimed);
    return histogram;
  }

  countError(code: string): void {
    this.errorReplies++;
    this.errorsByCode.add(code);
  }

  /** Updates `rates`; called by the cron. */
  measureRates(nowMs: number): void {
    const before = this.#counted;
    const seconds = (nowMs - this.#countedAtMs) / 1000;
    if (seconds <= 0) return;
    this.#restartRates(nowMs);
    this.rates = ofRated((name) => (this[name] - before[name]) / seconds);
  }

  #restartRates(nowMs: number): void {
    this.#counted = ofRated((name) => this[name]);
    this.#countedAtMs = nowMs;
  }

  /** CONFIG RESETSTAT. */
  reset(): void {
    this.commandsProcessed = 0;
    this.connectionsReceived = 0;
    this.rejectedConnections = 0;
    this.expiredKeys = 0;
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
    this.reads = 0;
    this.writes = 0;
    this.expiryMs = 0;
    this.#restartRates(this.#countedAtMs);
    this.hits.found = 0;
    this.hits.missed = 0;
    this.errorsByCode.clear();
    this.#histograms.length = 0;
    for (const counter of [this.calls, this.failed, this.rejected, this.timedFrom]) counter.fill(0);
    for (const counter of [this.#timedCalls, this.#micros, this.#lastMicros]) counter.fill(0);
  }
}
