/** Replays script calls on an engine of its own, and observes what they do. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply, type Status } from '../../../base/reply.ts';
import { ManualWorld } from '../../../base/world.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { mayWrite, resolveSubcommand } from '../../../embedded/core/command/request.ts';
import { Engine } from '../../../embedded/engine/engine.ts';
import { luaScriptRunner } from '../../../embedded/engine/script/lua-script-runner.ts';
import { combineObservers, type ScriptObserver } from '../../../embedded/engine/script/observer.ts';
import { createSynchronousSession } from '../../../embedded/engine/synchronous-session.ts';
import type { Database } from '../../../embedded/keyspace/database.ts';
import { keysOf } from '../../../embedded/portable/triggered-rules.ts';
import type { Probe, ProbePoint } from '../../../vm/code/probe.ts';
import { OP, opOf } from '../../../vm/code/proto.ts';
import { LuaError, type LuaFunction, type LuaTable, type LuaValue, type LuaVm } from '../../../vm/index.ts';
import { observeWork } from '../../profiler/script-profiler.ts';
import type { LineWork } from '../../profiler/work.ts';
import { withoutLibraryName } from '../../project/origin/library-name.ts';
import {
  dumpKey,
  isWriteCommand,
  type ReplayableCall,
  type StoredKey,
} from '../../recorder/call-recorder.ts';
import { LoopProbe, type LoopRun } from './loop-probe.ts';

/** Identifies the script of a call. Each function of a library is a script of its own, whatever the library is called. */
export function scriptIdOf(call: Pick<ReplayableCall, 'functionName' | 'source'>): string {
  const { functionName, source } = withoutLibraryName(call);
  return `${functionName ?? ''} ${source}`;
}

/** A command that a script ran. */
export interface ExecutedCommand {
  readonly line: number;
  /** The command's name, in lower case. */
  readonly name: string;
  /** The command or subcommand, if there is one with that name. */
  readonly command: Command | undefined;
  readonly argv: readonly ByteString[];
  readonly keys: readonly ByteString[];
  readonly isWrite: boolean;
  readonly reply: Reply;
}

export type RunOutcome =
  | { readonly kind: 'returned'; readonly value: LuaValue }
  /** `raised` is an error from `error()` or `assert()`, and `failed` any other. */
  | {
      readonly kind: 'raised' | 'failed';
      readonly error: LuaError;
      /** The arguments of `redis.call`, if it failed because one is neither a string nor a number. */
      readonly invalidCommand: readonly LuaValue[] | undefined;
    }
  /** The script exceeded its limit of steps. */
  | { readonly kind: 'stopped' }
  /** The script didn't start, for example because it doesn't compile. */
  | { readonly kind: 'refused' };

export interface Run {
  readonly commands: readonly ExecutedCommand[];
  readonly outcome: RunOutcome;
  /** The line at which the script returned or failed. */
  readonly line: number;
  readonly reply: Reply;
  /** The total size of the commands that write or publish. */
  readonly writtenBytes: number;
  /** Empty unless the engine counts work. */
  readonly work: readonly LineWork[];
  /** Empty unless the engine counts work. */
  readonly loops: readonly LoopRun[];
}

export const isCommandArgument = (value: LuaValue): boolean =>
  typeof value === 'string' || typeof value === 'number';

/** Only this many commands of a run are kept, because an endless loop may send millions. */
const MAX_KEPT_COMMANDS = 50_000;

/** A world whose clock can be set to any time, and whose timers never fire. */
class ScratchWorld extends ManualWorld {
  currentTimeMs = 0;
  #random = new ManualWorld();

  reset(atMs: number, seed: number): void {
    this.currentTimeMs = atMs;
    this.#random = new ManualWorld({ seed });
  }

  override nowMs(): number {
    return this.currentTimeMs;
  }

  override nowMicros(): number {
    return this.currentTimeMs * 1000;
  }

  override random(): number {
    return this.#random.random();
  }
}

/** Keeps the line that is running. It is set again before a call or a return, whose operands may have run other lines. */
class LineProbe implements Probe {
  readonly currentLine = new Int32Array(1);

  before({ proto: { chunk, lines, code }, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    const op = opOf(code[pc]!);
    const isMarked = startsLineOrBlock || op === OP.CALL || op === OP.TAILCALL || op === OP.RETURN;
    return isMarked && chunk.name.startsWith('@user_')
      ? `${bindValue(this.currentLine)}[0]=${lines[pc]};`
      : '';
  }
}

export class ScratchEngine {
  readonly engine: Engine;
  /** The keys that scripts have used since the last `load`. */
  readonly touchedKeys = new Set<ByteString>();
  readonly #world = new ScratchWorld();
  readonly #probe = new LineProbe();
  readonly #loopProbe = new LoopProbe();
  readonly #session;
  readonly #seed: number;
  readonly #countsWork: boolean;
  /** The errors that scripts have raised on purpose. */
  readonly #raisedErrors = new WeakSet<object>();
  readonly #invalidCommands = new WeakMap<object, readonly LuaValue[]>();
  #loadedLibrarySource: ByteString | undefined;
  #call: ReplayableCall | undefined;
  #commands: ExecutedCommand[] = [];
  #outcome: RunOutcome = { kind: 'refused' };
  #writtenBytes = 0;
  #work: readonly LineWork[] = [];

  /** @param seed seeds commands such as SPOP */
  constructor(compat: ReplayableCall['compat'], seed: number, { countsWork = false } = {}) {
    this.#seed = seed;
    this.#countsWork = countsWork;
    this.engine = new Engine({ world: this.#world, ...(compat !== undefined && { compat }) });
    const { core } = this.engine;
    this.#session = createSynchronousSession(core);
    const observer: ScriptObserver = {
      onVmCreated: (vm) => this.#instrument(vm),
      onCall: ({ random }) => {
        if (this.#call !== undefined) random.state = this.#call.random;
        return undefined;
      },
      wrapCommand: (argv, run) => {
        const reply = run();
        this.#recordCommand(core.commands.find(argv[0]!), argv, reply);
        return reply;
      },
      onEnd: (outcome, isStopped) => {
        if (!(outcome instanceof LuaError)) this.#outcome = { kind: 'returned', value: outcome };
        else if (isStopped) this.#outcome = { kind: 'stopped' };
        else {
          const kind = this.#raisedErrors.has(outcome) ? 'raised' : 'failed';
          this.#outcome = { kind, error: outcome, invalidCommand: this.#invalidCommands.get(outcome) };
        }
      },
    };
    const keepWork = (lines: readonly LineWork[]): void => {
      this.#work = lines;
    };
    const hooks = countsWork ? combineObservers(observer, observeWork(core, keepWork)) : observer;
    core.scripts.factory = () => luaScriptRunner(core, { ...hooks, acceptsKeyLocking: () => true });
  }

  get db(): Database {
    return this.engine.core.keyspace.databases[0]!;
  }

  send(...args: readonly (string | number)[]): Reply {
    const { core } = this.engine;
    const argv = args.map((arg) => bytes(String(arg)));
    return core.executor.execute(this.#session, core.commands.find(argv[0]!), argv) as Reply;
  }

  typeOf(key: ByteString): string {
    return (this.send('TYPE', key) as Status).text;
  }

  /** Replaces the data and the time with those of a call. */
  load({ data, nowMs, source, functionName }: ReplayableCall): void {
    this.#world.reset(nowMs, this.#seed);
    this.touchedKeys.clear();
    this.send('FLUSHALL');
    if (functionName !== undefined && source !== this.#loadedLibrarySource) {
      this.send('FUNCTION', 'FLUSH');
      this.send('FUNCTION', 'LOAD', source);
      this.#loadedLibrarySource = source;
    }
    // RESTORE would drop a key in its last millisecond, so create the keys a moment earlier.
    this.#world.currentTimeMs = nowMs - 1;
    for (const { name, payload, expiresAtMs = 0 } of data)
      this.send('RESTORE', name, expiresAtMs, payload, 'ABSTTL');
    this.#world.currentTimeMs = nowMs;
  }

  /** Runs a call on the present data. */
  run(call: ReplayableCall, maxSteps: number): Run {
    const { source, functionName, keys, args } = call;
    this.#call = call;
    this.#commands = [];
    this.#writtenBytes = 0;
    this.#work = [];
    this.#loopProbe.takeRuns();
    this.#outcome = { kind: 'refused' };
    this.#session.scriptRunOptions = { maySuspend: false, limits: { maxSteps } };
    const head = functionName === undefined ? ['EVAL', source] : ['FCALL', functionName];
    const reply = this.send(...head, keys.length, ...keys, ...args);
    const outcome = this.#outcome as RunOutcome;
    const line =
      ('error' in outcome ? outcome.error.position?.line : undefined) ?? this.#probe.currentLine[0]!;
    return {
      commands: this.#commands,
      outcome,
      line,
      reply,
      writtenBytes: this.#writtenBytes,
      work: this.#work,
      loops: this.#loopProbe.takeRuns(),
    };
  }

  /** Returns a copy of a key, or undefined if it doesn't exist. */
  copyKey(name: ByteString): StoredKey | undefined {
    return this.send('EXISTS', name) === 1 ? dumpKey(this.engine.core, this.db, name) : undefined;
  }

  /** Returns a copy of all keys. */
  copyAllKeys(): readonly StoredKey[] {
    return this.db.keys(() => true).flatMap((name) => this.copyKey(name) ?? []);
  }

  close(): void {
    this.engine.core.close();
  }

  #instrument(vm: LuaVm): void {
    vm.addProbe(this.#probe);
    if (this.#countsWork) vm.addProbe(this.#loopProbe);
    for (const name of ['error', 'assert']) {
      const original = vm.globals.get(bytes(name)) as LuaFunction;
      const marking = (...args: LuaValue[]) => {
        // These two don't throw their error, but return it for the VM to raise.
        const result = original(...args);
        const { error } = (result ?? {}) as { readonly error?: unknown };
        if (error instanceof LuaError) this.#raisedErrors.add(error);
        return result;
      };
      vm.registerGlobals({ [name]: marking });
    }
    // Redis's error for a nil argument names neither the command nor the argument.
    const redis = vm.globals.get(bytes('redis')) as LuaTable;
    const call = redis.get(bytes('call')) as LuaFunction;
    redis.set(bytes('call'), (...args: LuaValue[]) => {
      try {
        return call(...args);
      } catch (error) {
        if (error instanceof LuaError && !args.every(isCommandArgument))
          this.#invalidCommands.set(error, args);
        throw error;
      }
    });
  }

  #recordCommand(command: Command | undefined, argv: readonly ByteString[], reply: Reply): void {
    if (command !== undefined && mayWrite(command)) for (const arg of argv) this.#writtenBytes += arg.length;
    const isKept = this.#commands.length < MAX_KEPT_COMMANDS;
    // Measurements of growth run far more commands than that, and don't need their keys.
    if (!isKept && this.#countsWork) return;
    const keys = keysOf(command, argv);
    for (const key of keys) this.touchedKeys.add(key);
    if (!isKept) return;
    const isWrite = isWriteCommand(command, argv) && !(reply instanceof ErrorReply);
    const line = this.#probe.currentLine[0]!;
    const resolved = command && resolveSubcommand(command, argv);
    this.#commands.push({ line, name: command?.name ?? '', command: resolved, argv, keys, isWrite, reply });
  }
}
