/**
 * Forwards a script's commands to the host, and records the replies for as long as the script might be restarted in
 * resumable mode (see lua-runner.ts). After a restart the script gets the recorded replies, so no command runs twice.
 * This class also ensures that the JS stack can't overflow in the middle of a command.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { checkStackRoom } from '../../../base/memory/stack.ts';
import { MapReply, type Reply, SetReply } from '../../../base/reply.ts';
import type { HostCommand, ScriptHost } from '../host.ts';

/** The cost of a command and of each element in its reply, in fuel (the VM's unit of work). */
const COMMAND_FUEL = 16;
const ELEMENT_FUEL = 4;

/** The array of replies is reused for the next run if it is no longer than this. */
const MAX_REUSED_ARRAY_LENGTH = 1024;

/**
 * Before a command runs, check the free JS stack space if there have been this many Lua calls since the last check.
 * Even if those calls are all nested, at 400 bytes each, they leave 12 KiB of `MIN_FREE_STACK_BYTES` for the command.
 */
const CALLS_PER_STACK_CHECK = 128;

/**
 * In the 'short' recording mode, replies are recorded until commands have used this much fuel: about 1,000 commands or
 * 256 KiB of replies.
 */
const SHORT_RECORDING_FUEL = 17_000;

interface FuelCounter {
  fuel: number;
}

/**
 * Which replies to record. 'all' is for a run that may restart at any time. 'short' is for a run that only restarts on
 * a JS stack overflow, and stops recording after `SHORT_RECORDING_FUEL`.
 */
export type RecordingMode = 'none' | 'all' | 'short';

const NO_REPLIES: readonly Reply[] = [];

export class ReplyLog implements ScriptHost {
  readonly #host: ScriptHost;
  /**
   * The fuel counter that commands are charged to. The VM notices that it is empty at the next call or loop iteration.
   */
  fuelCounter: FuelCounter = { fuel: 0 };
  #isRecording = false;
  /** The amount of fuel that commands may still use before their replies are no longer recorded. */
  #recordingFuelLeft = 0;
  /** The next check for free JS stack space happens when `tank.fuel` drops below this value. */
  #nextStackCheckFuel = 0;
  /** The recorded replies and their count. The array is reused for the next run. */
  #replies: Reply[] = [];
  #replyCount = 0;
  /** The replies to replay after a restart, the index of the next one, and the number of `redis.log` calls to skip. */
  #repliesToReplay: readonly Reply[] = NO_REPLIES;
  #replayIndex = 0;
  #recordedLogCallCount = 0;

  constructor(host: ScriptHost) {
    this.#host = host;
  }

  get compat(): ScriptHost['compat'] {
    return this.#host.compat;
  }

  begin(mode: RecordingMode): void {
    this.#isRecording = mode !== 'none';
    this.#recordingFuelLeft = mode === 'short' ? SHORT_RECORDING_FUEL : Number.MAX_SAFE_INTEGER;
    this.#nextStackCheckFuel = this.fuelCounter.fuel - CALLS_PER_STACK_CHECK;
    this.#repliesToReplay = NO_REPLIES;
    this.#recordedLogCallCount = 0;
  }

  /** Whether all replies have been recorded, so that the run can be restarted. */
  get canReplay(): boolean {
    return this.#isRecording;
  }

  /**
   * Called when the VM's fuel is refilled, which means that the script is running long. This forces a stack check
   * before the next command, because the call depth is no longer known. It also freezes the time used for key expiry; a
   * short script only reads the clock if a command needs it.
   */
  onFuelRefill(): void {
    this.#nextStackCheckFuel = Number.POSITIVE_INFINITY;
    this.freezeTime();
  }

  /** Discards the recorded replies at the end of a run. */
  discardReplies(): void {
    if (this.#replyCount > MAX_REUSED_ARRAY_LENGTH) this.#replies = [];
    else for (let i = 0; i < this.#replyCount; i++) this.#replies[i] = null;
    this.#replyCount = 0;
  }

  /** Prepares for a restart: the first commands get the recorded replies, and later ones are executed. */
  startReplay(): void {
    this.#isRecording = false;
    this.#nextStackCheckFuel = Number.NEGATIVE_INFINITY;
    this.#repliesToReplay = this.#replies.slice(0, this.#replyCount);
    this.#replayIndex = 0;
    this.discardReplies();
  }

  findCommand(name: ByteString): HostCommand | undefined {
    return this.#host.findCommand(name);
  }

  call(argv: readonly ByteString[], resp: 2 | 3, known?: HostCommand): Reply {
    if (this.#repliesToReplay !== NO_REPLIES) return this.#replayCall(argv, resp);
    if (this.fuelCounter.fuel < this.#nextStackCheckFuel) this.#checkStackHeadroom();
    const reply = this.#host.call(argv, resp, known);
    const fuel = COMMAND_FUEL + (typeof reply === 'string' ? reply.length >> 4 : fuelCostOf(reply));
    if (this.#isRecording) this.#record(reply, fuel);
    this.fuelCounter.fuel -= fuel;
    this.#nextStackCheckFuel -= fuel;
    return reply;
  }

  #checkStackHeadroom(): void {
    checkStackRoom();
    this.#nextStackCheckFuel = this.fuelCounter.fuel - CALLS_PER_STACK_CHECK;
  }

  #record(reply: Reply, fuel: number): void {
    this.#replies[this.#replyCount++] = reply;
    this.#recordingFuelLeft -= fuel;
    if (this.#recordingFuelLeft >= 0) return;
    this.discardReplies();
    this.#isRecording = false;
  }

  checkAcl(argv: readonly ByteString[]): ReturnType<ScriptHost['checkAcl']> {
    return this.#host.checkAcl(argv);
  }

  setReplication(flags: number): void {
    this.#host.setReplication(flags);
  }

  log(level: number, message: ByteString): void {
    if (this.#isRecording) this.#recordedLogCallCount++;
    else if (this.#recordedLogCallCount > 0) {
      this.#recordedLogCallCount--;
      return;
    }
    this.#host.log(level, message);
  }

  monotonicMs(): number {
    return this.#host.monotonicMs();
  }

  /** The time for `os.clock`. It is recorded too, so that a restarted run sees the same values. */
  clockMs(): number {
    if (this.#replayIndex < this.#repliesToReplay.length)
      return this.#repliesToReplay[this.#replayIndex++] as number;
    const ms = this.#host.monotonicMs();
    if (this.#isRecording) this.#record(ms, COMMAND_FUEL);
    return ms;
  }

  freezeTime(): void {
    this.#host.freezeTime();
  }

  random(): number {
    return this.#host.random();
  }

  #replayCall(argv: readonly ByteString[], resp: 2 | 3): Reply {
    if (this.#replayIndex === this.#repliesToReplay.length) {
      this.#repliesToReplay = NO_REPLIES;
      return this.call(argv, resp);
    }
    const reply = this.#repliesToReplay[this.#replayIndex++] as Reply;
    this.fuelCounter.fuel -= COMMAND_FUEL + fuelCostOf(reply);
    return reply;
  }
}

/** Fuel cost of a reply: one unit per 16 bytes, plus `ELEMENT_FUEL` per element. */
function fuelCostOf(reply: Reply): number {
  if (typeof reply === 'string') return reply.length >> 4;
  if (Array.isArray(reply)) return totalFuelCostOf(reply);
  if (reply instanceof MapReply) return totalFuelCostOf(reply.flat);
  return reply instanceof SetReply ? totalFuelCostOf(reply.items) : 0;
}

function totalFuelCostOf(replies: readonly Reply[]): number {
  let weight = replies.length * ELEMENT_FUEL;
  for (let i = 0; i < replies.length; i++) weight += fuelCostOf(replies[i] as Reply);
  return weight;
}
