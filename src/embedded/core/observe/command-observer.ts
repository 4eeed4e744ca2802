/**
 * CommandObserver: times commands and reports them to MONITOR, SLOWLOG, LATENCY and the INFO statistics.
 * Reading the clock twice costs as much as a GET. So unless a monitor or setting needs every command, we only time the
 * first few calls of each command, one in TIMING_SAMPLE_INTERVAL after that, and requests that may be slow (see
 * fast-request.ts). A client's other requests are timed in batches (see fast-call-batch-timer.ts).
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import type { Session } from '../client/session.ts';
import { type Command, FLAGS } from '../command/command.ts';
import type { CommandTable } from '../command/command-table.ts';
import type { Config } from '../parameter/config.ts';
import { CommandLog, type CommandLogName } from './command-log.ts';
import { FastCallBatchTimer } from './fast-call-batch-timer.ts';
import { maxFastArgumentCount } from './fast-request.ts';
import { LatencyEvents } from './latency-events.ts';
import { type MonitoredEngine, Monitors } from './monitor.ts';
import { withoutSecrets } from './redaction.ts';
import { guessSlowestRequest, type SlowRequest } from './slow-request.ts';
import type { Stats } from './stats.ts';

/** The number of initial calls of each command that are always timed. */
const INITIAL_TIMED_CALL_COUNT = 16;
/** After INITIAL_TIMED_CALL_COUNT, one in this many calls is timed. Must be a power of two. */
const TIMING_SAMPLE_INTERVAL = 128;
/** If `slowlog-log-slower-than` is below this many microseconds, every command is timed. */
const MIN_SAMPLED_SLOWLOG_MICROS = 1000;

/** The parts of the engine that Observer depends on. */
export interface ObservedEngine extends MonitoredEngine {
  readonly config: Config;
  readonly compat: ServerBehaviour;
  readonly stats: Stats;
  readonly commands: CommandTable;
}

/** The subset of Context (run/context.ts) that identifies who is running a command. */
export interface CallContext {
  readonly session: Session;
  readonly client: Session;
  readonly inScript: boolean;
  scriptStartedAtMs: number | undefined;
}

/** A command and its arguments. */
export interface Call {
  readonly command: Command;
  readonly argv: readonly ByteString[];
}

export class CommandObserver {
  readonly monitors: Monitors;
  readonly logs: Readonly<Record<CommandLogName, CommandLog>>;
  /** The size thresholds, in bytes, for logging large requests and replies. */
  largeRequestThresholdBytes = Number.POSITIVE_INFINITY;
  largeReplyThresholdBytes = Number.POSITIVE_INFINITY;
  readonly latency: LatencyEvents;
  readonly #engine: ObservedEngine;
  /** Times, in batches, the requests that aren't timed individually. */
  readonly fastCallTimer: FastCallBatchTimer;
  /** Whether every command is timed, rather than a sample. */
  #timesAllCalls = false;

  constructor(engine: ObservedEngine) {
    this.#engine = engine;
    this.monitors = new Monitors(engine);
    const log = (name: CommandLogName) =>
      new CommandLog(engine.config, name, engine.compat.keepsSlowLogAtZeroLength);
    this.logs = {
      slow: log('slow'),
      'large-request': log('large-request'),
      'large-reply': log('large-reply'),
    };
    this.latency = new LatencyEvents(engine.config);
    this.fastCallTimer = new FastCallBatchTimer(engine.world, (session, requests, ms) =>
      this.#logLikelySlowRequest(session, requests, ms),
    );
  }

  /** Whether the running script is already being timed as a command. */
  #isTimingScript = false;

  /** Turns MONITOR mode on or off for a client. */
  setMonitor(session: Session, isMonitor: boolean): void {
    session.isMonitor = isMonitor;
    session.refreshGuardFlags();
    if (isMonitor) this.monitors.add(session);
    else this.monitors.delete(session);
    this.refreshTimingSettings();
  }

  /** Call this after changing a setting that affects which commands are timed. */
  refreshTimingSettings(): void {
    const { config, stats } = this.#engine;
    const slowerThan = config['slowlog-log-slower-than'];
    this.#timesAllCalls =
      this.monitors.size > 0 ||
      this.latency.isOn ||
      (slowerThan >= 0 && slowerThan < MIN_SAMPLED_SLOWLOG_MICROS);
    this.fastCallTimer.slowThresholdMs =
      this.#timesAllCalls || slowerThan < 0 ? Number.POSITIVE_INFINITY : slowerThan / 1000;
    stats.nextSampleCallById.fill(0);
    if (!this.#engine.compat.logsSizes) return;
    this.largeRequestThresholdBytes = this.logs['large-request'].threshold;
    this.largeReplyThresholdBytes = this.logs['large-reply'].threshold;
  }

  /**
   * Whether this call should be timed and reported. Only called when the cheaper check `Stats.isUntimed` returns false.
   */
  shouldTime(command: Command, argv: readonly ByteString[]): boolean {
    if (this.#timesAllCalls) return true;
    const { id } = command;
    const { stats, config } = this.#engine;
    const calls = stats.callCountsByCommandId[id]!;
    const next =
      calls < INITIAL_TIMED_CALL_COUNT
        ? calls
        : Math.ceil(calls / TIMING_SAMPLE_INTERVAL) * TIMING_SAMPLE_INTERVAL;
    const shortArguments =
      config['slowlog-log-slower-than'] < 0 ? Number.POSITIVE_INFINITY : maxFastArgumentCount(command);
    stats.nextSampleCallById[id] = next;
    stats.maxUntimedArguments[id] = shortArguments;
    return calls === next || argv.length > shortArguments;
  }

  /**
   * Called when a timed call starts; returns the start time. A script is sent to monitors now, so that it appears
   * before its commands.
   */
  onCallStart(ctx: CallContext, { command, argv }: Call): number {
    if ((command.mask & FLAGS.skip_monitor) !== 0) {
      this.monitors.broadcastCommand(ctx, command, argv);
      this.#isTimingScript = true;
    }
    const nowMs = this.#engine.world.monotonicMs();
    if (ctx.inScript) this.startTimingScript(ctx, nowMs);
    else this.fastCallTimer.startNextBatch(nowMs);
    return nowMs;
  }

  /** Starts timing the running script, because it is slow or is calling a command that may be slow. */
  startTimingScript(ctx: CallContext, nowMs: number): void {
    const sinceMs = this.fastCallTimer.claimBatchTime(nowMs);
    ctx.scriptStartedAtMs ??= sinceMs;
  }

  /** Sends a finished call to monitors. */
  onCallEnd(ctx: CallContext, { command, argv }: Call): void {
    if ((command.mask & FLAGS.skip_monitor) === 0) this.monitors.broadcastCommand(ctx, command, argv);
  }

  /** Records the duration of a call that `shouldTime` selected. `sinceMs` is its start time on the monotonic clock. */
  recordDuration(ctx: CallContext, call: Call, sinceMs: number): void {
    const ms = this.#msSinceLastReading() - sinceMs;
    if ((call.command.mask & FLAGS.skip_monitor) !== 0) this.#isTimingScript = false;
    this.#engine.stats.addDurationSample(call.command, ms * 1000);
    this.#recordLatency(ctx, call, ms);
  }

  /**
   * Records the duration of a call that `shouldTime` didn't select but that turned out to be slow, such as a suspended
   * script.
   */
  recordSlowCall(ctx: CallContext, call: Call, sinceMs: number): void {
    const ms = this.#msSinceLastReading() - sinceMs;
    this.#isTimingScript = false;
    this.#engine.stats.addCallDuration(call.command, ms * 1000);
    this.#recordLatency(ctx, call, ms);
  }

  /**
   * Records the duration of a slow script that ran to its end without being suspended. Does nothing if the script's
   * call is already being timed like any other command.
   */
  recordScriptDuration(ctx: CallContext, argv: readonly ByteString[], sinceMs: number): void {
    const command = this.#engine.commands.find(argv[0]!);
    if (command !== undefined && !this.#isTimingScript) this.recordSlowCall(ctx, { command, argv }, sinceMs);
  }

  #msSinceLastReading(): number {
    const nowMs = this.#engine.world.monotonicMs();
    this.fastCallTimer.startNextBatch(nowMs);
    return nowMs;
  }

  #recordLatency(ctx: CallContext, { command, argv }: Call, durationMs: number): void {
    const { world } = this.#engine;
    const isFast = (command.mask & FLAGS.fast) !== 0;
    if (this.latency.isOn) this.latency.add(isFast ? 'fast-command' : 'command', durationMs, world.nowMs());
    if ((command.mask & FLAGS.skip_slowlog) !== 0 || !this.#isSlow(durationMs)) return;
    const slow = { argv: withoutSecrets(command, argv), durationMs };
    if (ctx.inScript) this.#logScriptCommand(ctx, slow);
    else this.#addToSlowLog(ctx.session, slow);
  }

  /** Logs a slow command called by a script. Only Valkey attributes it to the client that ran the script. */
  #logScriptCommand({ session, client }: CallContext, slow: SlowRequest): void {
    const { reportsScriptCaller, showsNoAddressOfScripts } = this.#engine.compat;
    if (reportsScriptCaller) this.#addToSlowLog(client, slow);
    else this.#addToSlowLog(session, slow, showsNoAddressOfScripts ? '' : '?:0');
  }

  /** Logs the most likely culprit when a batch of normally fast requests was slow. */
  #logLikelySlowRequest(session: Session, requests: readonly (readonly ByteString[])[], ms: number): void {
    const slow = guessSlowestRequest(this.#engine, session.db, { requests, ms });
    if (slow !== undefined && this.#isSlow(slow.durationMs)) this.#addToSlowLog(session, slow);
  }

  #isSlow(ms: number): boolean {
    return Math.floor(ms * 1000) >= this.logs.slow.threshold;
  }

  #addToSlowLog(
    { peer, name }: Session,
    { argv, durationMs }: SlowRequest,
    addr = peer.describe().addr,
  ): void {
    const microsOrBytes = Math.floor(durationMs * 1000);
    this.logs.slow.add({ argv, microsOrBytes, atMs: this.#engine.world.nowMs(), addr, clientName: name });
  }
}
