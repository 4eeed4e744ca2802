/**
 * Debuggee: a script that stops before a line, goes on, and goes back. It waits in the middle of its run. To go back, it is
 * run again from the beginning, in a new VM and with the recorded replies of its commands, up to the line in question; what
 * was typed while it waited there is repeated, too.
 *
 * A place in the run is a number of steps. Each begin of a line is a step, the first one is 1.
 */
import type { Reply } from '../../base/reply.ts';
import type { RunTerms } from '../../base/script-call.ts';
import { LuaError, type LuaRun, type LuaVm, withTables } from '../../vm/index.ts';
import type { ActiveCall } from '../../vm/trace/active-call.ts';
import { fromLua } from '../from-lua.ts';
import { stopError } from '../run/lua-runner.ts';
import { RunBudget, Stop } from '../run-budget.ts';
import { failureReply } from '../script-error.ts';
import type { LibraryListener } from './observed-library.ts';
import type { LoadedProgram, Program } from './program.ts';
import { CallRecord, type DebugData, type RecordedCall, type Write } from './replay.ts';

/** The script is about to begin a line. */
export interface LineEvent {
  readonly step: number;
  readonly line: number;
  /** The name of the chunk, as messages show it. */
  readonly source: string;
  /** The running function, and through it those that have called it. Valid until the script goes on. */
  readonly call: ActiveCall;
  /** The script has called redis.breakpoint since the last line. */
  readonly isRequested: boolean;
}

/** Whoever debugs: is told what the script does, but not what it does again on its way to a step. */
export interface Witness extends LibraryListener {
  called(argv: RecordedCall['argv']): void;
  replied(call: RecordedCall): void;
}

/** Something that was typed, to be done before a line begins. What it throws is raised by the script there. */
export type Act<Result = unknown> = (vm: LuaVm, call: ActiveCall | undefined) => Result;

interface DoneAct {
  readonly step: number;
  readonly act: Act;
}

type Decision = (event: LineEvent) => boolean;

/** The run in progress. */
interface Machine extends LoadedProgram {
  readonly run: LuaRun;
  readonly budget: RunBudget;
}

const NOBODY: Witness = {
  called: () => {},
  replied: () => {},
  failed: () => {},
  printed: () => {},
  reachedBreakpoint: () => {},
};

/** It is never paused but by its debugger. */
const UNBROKEN: RunTerms = { maySuspend: false };

export class Debuggee {
  readonly #program: Program;
  readonly #record: CallRecord;
  readonly #witness: Witness;
  readonly #typedTerms: RunTerms;
  /** The witness, or nobody while a part is run again. */
  #told: Witness;
  #machine: Machine | undefined;
  #step = 0;
  #stop: LineEvent | undefined;
  #reply: Reply | undefined;
  #acts: DoneAct[] = [];
  #decide: Decision = () => true;
  /** What is to be done when the script wakes at its line; without anything, it goes on. */
  #waiting: { readonly act: Act; readonly done: (result: unknown) => void } | undefined;
  #isWoken = false;
  /** The main function of the chunk. That of a library runs when it is loaded. */
  #main: ActiveCall['proto'] | undefined;
  #isRequested = false;
  readonly #beginnings = new WeakMap<ActiveCall, number>();
  /** It has ended with an error. Metamethods of the error object may still run. */
  #isFailing = false;

  /** @param limitMs how long something that was typed may run */
  constructor(program: Program, data: DebugData, witness: Witness, limitMs: number) {
    this.#program = program;
    this.#typedTerms = { maySuspend: false, limits: { timeoutMs: limitMs } };
    this.#witness = witness;
    this.#told = witness;
    this.#record = new CallRecord(data, {
      called: (argv) => this.#told.called(argv),
      replied: (call) => this.#told.replied(call),
    });
  }

  /** The line before which it waits; undefined before it has begun, and when it is over. */
  get stop(): LineEvent | undefined {
    return this.#stop;
  }

  /** Its reply, when it is over. */
  get reply(): Reply | undefined {
    return this.#reply;
  }

  /** How many lines have begun. */
  get step(): number {
    return this.#step;
  }

  /** The commands that it has called so far, from a certain one on. */
  callsFrom(first: number): readonly RecordedCall[] {
    return this.#record.callsFrom(first);
  }

  /** How many they are. */
  get callCount(): number {
    return this.#record.count;
  }

  /** The functions of the script, the main one first. Known when it has begun. */
  get functions(): readonly ActiveCall['proto'][] {
    const all = this.#main === undefined ? [] : [this.#main];
    for (const proto of all) all.push(...proto.children);
    return all;
  }

  /** The lines of the script that have code, in order. Known when it has begun. */
  get codeLines(): readonly number[] {
    const lines = new Set(this.functions.flatMap((proto) => [...proto.lines]));
    return [...lines].sort((a, b) => a - b);
  }

  get vm(): LuaVm {
    return this.#begun.vm;
  }

  /** The step in which a running function began. It is the same each time that the script comes there. */
  beginningOf(call: ActiveCall): number {
    return this.#beginnings.get(call) ?? 0;
  }

  /** Goes on until `decide` is true for a line, or the script is over. */
  goOn(decide: Decision): void {
    this.#decide = decide;
    if (this.#reply === undefined) this.#run();
  }

  /**
   * Does something as if the script did it before the line where it waits. What came later is forgotten. Returns the
   * result; undefined if it was an error, with which the script then goes on, and if the script is over.
   */
  act<Result>(act: Act<Result>): Result | undefined {
    if (this.#stop === undefined) return undefined;
    this.#record.forgetLater();
    this.#acts = this.#acts.filter(({ step }) => step <= this.#step);
    let result: Result | undefined;
    this.#waiting = { act, done: (value) => (result = value as Result) };
    this.#run();
    return result;
  }

  /** Looks at something while the script waits, or decides about a line. It must change nothing, and can run no commands. */
  look<Result>(act: Act<Result>): Result {
    this.#record.isClosed = true;
    try {
      return this.#perform(act, this.#stop?.call);
    } finally {
      this.#record.isClosed = false;
    }
  }

  /** Runs a command that changes nothing, on the data of the current line. */
  lookAtData(argv: RecordedCall['argv']): Reply {
    return this.#record.look(argv);
  }

  /** Its writes up to the current line, as commands that repeat them. */
  get effects(): readonly Write[] {
    return this.#record.effects;
  }

  /** Goes to a step that it has reached before. */
  goTo(step: number): void {
    this.#quietly(() => this.goOn((event) => event.step === step));
  }

  /** The last step before the current one for which `matches` is true. Afterwards, `goTo` must be called. */
  lastBefore(matches: Decision): number | undefined {
    const end = this.#reply === undefined ? this.#step : Number.POSITIVE_INFINITY;
    let last: number | undefined;
    this.#quietly(() =>
      this.goOn((event) => {
        if (event.step >= end) return true;
        if (matches(event)) last = event.step;
        return false;
      }),
    );
    return last;
  }

  /** Ends the script with an error that it cannot catch. */
  end(message: string): void {
    this.#machine?.run.end(new Stop(message));
    this.#run();
  }

  /** Begins anew, and tells nobody what happens. */
  #quietly(action: () => void): void {
    this.#machine = undefined;
    this.#reply = undefined;
    this.#told = NOBODY;
    try {
      action();
    } finally {
      this.#told = this.#witness;
    }
  }

  get #begun(): Machine {
    this.#machine ??= this.#withTables(() => this.#begin());
    return this.#machine;
  }

  /** Whoever enters the VM says which tables it has. */
  #withTables<Result>(action: () => Result): Result {
    return withTables(this.#record.compat.product === 'valkey', action);
  }

  #begin(): Machine {
    this.#record.rewind();
    this.#step = 0;
    this.#stop = undefined;
    this.#isFailing = false;
    const listener: LibraryListener = {
      failed: (message) => this.#told.failed(message),
      printed: (values) => this.#told.printed(values),
      reachedBreakpoint: () => {
        this.#isRequested = true;
        this.#told.reachedBreakpoint();
      },
    };
    const hook = { stop: (call: ActiveCall, line: number) => this.#line(call, line) };
    const loaded = this.#program.load({ host: this.#record, hook, listener });
    const budget = new RunBudget(
      loaded.vm,
      () => this.#record.monotonicMs(),
      () => {},
    );
    budget.begin(UNBROKEN);
    return { ...loaded, budget, run: loaded.vm.begin(loaded.body, ...loaded.args) };
  }

  /** Runs until the script waits or is over. */
  #run(): void {
    this.#withTables(() => this.#runToStop());
  }

  #runToStop(): void {
    const machine = this.#begun;
    this.#isWoken = true;
    try {
      let results = machine.run.step();
      while (results === undefined && this.#stop === undefined) results = machine.run.step();
      if (results !== undefined) this.#isOver(fromLua(results[0], machine.state.resp));
    } catch (thrown) {
      const error = stopError(thrown) ?? thrown;
      if (!(error instanceof LuaError)) throw error;
      this.#isFailing = true;
      this.#isOver(
        failureReply(machine.vm, error, {
          name: this.#program.name,
          body: machine.body,
          compat: this.#record.compat,
        }),
      );
    }
  }

  #isOver(reply: Reply): void {
    this.#stop = undefined;
    this.#reply = reply;
  }

  /** A line is about to begin, or the script was woken before it. Returns whether to wait here. */
  #line(call: ActiveCall, line: number): boolean {
    this.#main ??= call.proto;
    if (this.#machine === undefined || this.#isFailing) return false;
    if (this.#stop !== undefined) return this.#wake();
    this.#isWoken = false;
    const step = ++this.#step;
    this.#record.place = { step, line };
    if (!this.#beginnings.has(call)) this.#beginnings.set(call, step);
    const event = { step, line, source: call.proto.source, call, isRequested: this.#isRequested };
    this.#isRequested = false;
    for (const each of this.#acts) if (each.step === step) this.#perform(each.act, call);
    if (!this.#decide(event)) return false;
    this.#stop = event;
    return true;
  }

  #wake(): boolean {
    const stop = this.#stop;
    const waiting = this.#waiting;
    this.#stop = undefined;
    // Where a function runs that cannot wait, such as a metamethod of a builtin, the script was not woken by anybody.
    if (!this.#isWoken || waiting === undefined) return false;
    this.#isWoken = false;
    this.#waiting = undefined;
    this.#acts.push({ step: this.#step, act: waiting.act });
    waiting.done(this.#perform(waiting.act, stop?.call));
    this.#stop = stop;
    return true;
  }

  #perform<Result>(act: Act<Result>, call: ActiveCall | undefined): Result {
    const { vm, budget } = this.#begun;
    budget.begin(this.#typedTerms);
    try {
      return this.#withTables(() => act(vm, call));
    } finally {
      budget.begin(UNBROKEN);
    }
  }
}
