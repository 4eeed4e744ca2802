/**
 * The messages between the page and its web worker. The engine runs in the worker, so a long-running script never
 * freezes the page. All values are plain data, because `postMessage` clones them.
 */
import type { CallContext } from '../debugger/call-context.ts';
import type { FileFormat } from './encode-text.ts';

/** Everything that determines the result of a run. */
export interface Input {
  readonly script: string;
  /** The line ending of a recorded script, unless it is LF. `script` always has LF. */
  readonly lineEnding?: string | undefined;
  /** The function to call, if the script is a function library. */
  readonly functionName: string;
  /** The keys, separated and quoted as in redis-cli. `args` has the same format. */
  readonly keys: string;
  readonly args: string;
  /** The setup commands that run before the script, one per line. */
  readonly data: string;
  /** The server version to imitate. Empty means Redis 7.0 plus the commands of newer versions. */
  readonly server: string;
  /** The time of the engine's frozen clock, in milliseconds since the epoch. */
  readonly nowMs: number;
  /** The data from a link. It replaces the project's data. */
  readonly dataset?: Dataset | undefined;
  /** Set for a script that has nothing to do with the project's data, such as an example. */
  readonly ignoresProjectData?: boolean | undefined;
  /** The number of keys that the script started with, but that the sender of its link left out. */
  readonly omittedKeyCount?: number | undefined;
  /** The circumstances of a recorded call. */
  readonly context?: CallContext | undefined;
  /** The lines with a breakpoint. */
  readonly breakpoints?: readonly number[] | undefined;
}

/** Initial data from `--data` or from a test. Strings are binary, with one character per byte. */
export interface Dataset {
  readonly keys: readonly {
    readonly name: string;
    /** The value, as DUMP returns it. */
    readonly payload: string;
    /** 0 means that the key has no TTL, unless `isInLastMs` is set. */
    readonly ttlMs: number;
    readonly isInLastMs?: boolean;
    /** Default 0. */
    readonly db?: number;
  }[];
  /** The function libraries, as a payload for FUNCTION RESTORE. */
  readonly functions: string;
}

/** The user's files and data, which `tidelock play` serves next to the page. */
export interface Project {
  /** Identifies the project across restarts of `tidelock play`, so that a tab finds its edits again. */
  readonly id?: string;
  /** The paths of scripts that can be opened and saved. */
  readonly files: readonly string[];
  /** The URL of the directory that those paths are relative to. */
  readonly root?: string;
  /** The script, keys and arguments to open first. */
  readonly input?: Partial<Input>;
  readonly dataset?: Dataset;
  /** For a call that was recorded in a test: the script's file, and a sentence that says where it was called. */
  readonly name?: string;
  readonly caller?: string;
  /** The line of the script to scroll to, such as that of a finding. */
  readonly line?: number | undefined;
}

/** One version of a Lua file on disk, as the server reports it after a read or a save. */
export interface DiskFile {
  /** The script, with its includes expanded, LF line endings and no byte-order mark. */
  readonly text: string;
  /** A hash of the file. The server only saves over the version that the page names. */
  readonly version: string;
  /** Undefined if the file mixes line endings. */
  readonly format?: FileFormat | undefined;
  /** Why the file can't be saved, as a clause such as `it mixes line endings`. */
  readonly readOnlyReason?: string | undefined;
  /** A made-up call of the script, if the page has asked for one. */
  readonly sample?: Partial<Input>;
  /** The project's files at the time of a read. */
  readonly paths?: readonly string[];
}

/** A Redis command that the script called. */
export interface Command {
  /** The step during which the command was called. Each executed line is one step. */
  readonly step: number;
  readonly line: number;
  readonly commandText: string;
  readonly reply: string;
  readonly isWrite: boolean;
  /** The command as it would be replicated, if that differs: for example, `SREM` for `SPOP`. */
  readonly replicatedAs?: string;
}

export type Change = 'new' | 'gone' | 'changed';

/** One row of a key's value: a hash field, a set member, a list element, a stream entry, or a whole string. */
export interface ValueRow {
  /** The field, member or stream ID. Empty for strings, and for the elements of a list that is shown in full. */
  readonly name: string;
  readonly text: string;
  /** The value before the script ran, if it has changed. */
  readonly previousText?: string;
  readonly change?: Change;
}

/** A key, compared with its state before the script ran. */
export interface Key {
  readonly db: number;
  readonly name: string;
  readonly type: string;
  readonly size: number;
  /** The key's remaining TTL, or undefined if it has none. */
  readonly ttlMs?: number;
  readonly change?: Change;
  /** The rows that display the key's value. If there are too many to show, rows that have changed take priority. */
  readonly rows: readonly ValueRow[];
  readonly hiddenRowCount: number;
  /** How many of the hidden rows have changed. */
  readonly hiddenChangeCount: number;
}

/** The contents of the Data panel. */
export interface KeyList {
  readonly keys: readonly Key[];
  /** The number of further keys that aren't listed. */
  readonly hiddenKeyCount: number;
}

/** The state at one step of a run: before a line runs, or after the script has finished. */
export interface StepState extends KeyList {
  /** The number of the step, starting at 1. The last step is the end of the script. */
  readonly step: number;
  /** The line that will run next. Undefined once the script has finished. */
  readonly line?: number;
  /** The Lua function that is running. Undefined at the script's top level. */
  readonly functionName?: string;
  readonly variables: readonly { readonly name: string; readonly text: string }[];
  /** The number of commands called before this step. */
  readonly commandCount: number;
  /** The lines that the user wanted to go to, if the run never reaches them. */
  readonly missedLines?: readonly number[];
}

/** The result of running a script until it finished or was stopped. */
export interface Run {
  readonly stepCount: number;
  /** The reply, formatted as by redis-cli. Undefined if the script was stopped. */
  readonly reply?: string;
  readonly isError: boolean;
  /** Whether the script is a function library, which is run with FCALL. */
  readonly isLibrary: boolean;
  /** A message that explains why the script was stopped early. */
  readonly stopMessage?: string;
  /** The Redis commands that the script called. A long list is truncated, so use `commandCount` for the total. */
  readonly commands: readonly Command[];
  readonly commandCount: number;
  /** The output of `redis.log` and `redis.debug`. */
  readonly printed: readonly string[];
  /** An error message for each setup command that failed. */
  readonly setupErrors: readonly string[];
}

/** The estimated time of a call on redis-server. */
export interface ProfileResult {
  /** `share` is the line's part of the total, from 0 to 1. */
  readonly lines: readonly { readonly line: number; readonly share: number; readonly label: string }[];
  /** A sentence about the call as it is. */
  readonly summary: string;
  /** The growth with the most expensive collection. Undefined if the call uses none. */
  readonly growth: GrowthPlot | undefined;
}

export interface GrowthPlot {
  /** A sentence that names the growth and its line. */
  readonly summary: string;
  /** The estimates at each power of ten. */
  readonly points: readonly { readonly size: number; readonly ms: number; readonly label: string }[];
  /** The time after which Redis answers with BUSY errors. */
  readonly limitMs: number;
  /** How to fix the script, if `tidelock fuzz` would report it as slow. */
  readonly fix: string | undefined;
}

/** Replacements in a script, by their offsets in the unchanged text. */
export type Edits = readonly { readonly start: number; readonly end: number; readonly text: string }[];

/** A lint diagnostic. */
export interface PageDiagnostic {
  readonly line: number;
  readonly column: number;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** A quick fix, as edits to the script. */
  readonly fix?: {
    readonly title: string;
    readonly edits: Edits;
  };
}

/** Completions for the word at the cursor. */
export interface Completions {
  /** The offset at which the word starts. */
  readonly from: number;
  readonly names: readonly { readonly name: string; readonly code?: string; readonly text?: string }[];
}

/** The hover tooltip for the part of the script from `start` to `end`. */
export interface HoverInfo {
  readonly start: number;
  readonly end: number;
  readonly signature: string;
  readonly text: string;
}

/** A request for editor help at an offset in a script. */
export interface HelpRequest {
  /** `usage` asks for the syntax of the command being typed in the console. `script` is then the console's line. */
  readonly topic: 'completion' | 'explanation' | 'usage';
  readonly script: string;
  readonly offset: number;
}

/** Messages to the worker. `id` increases with each run, so that answers about an older run can be ignored. */
export type ToWorker =
  | { readonly kind: 'load'; readonly dataset: Dataset }
  | { readonly kind: 'run'; readonly id: number; readonly input: Input }
  | { readonly kind: 'check'; readonly id: number; readonly input: Input }
  | { readonly kind: 'go'; readonly id: number; readonly step: number }
  /** Goes to the next execution of a line, wrapping around to the first. */
  | { readonly kind: 'seek'; readonly id: number; readonly line: number }
  /** Goes to the next or previous breakpoint, or else to the end or the start of the run. */
  | {
      readonly kind: 'continue';
      readonly id: number;
      readonly lines: readonly number[];
      readonly direction: 'forward' | 'back';
    }
  | { readonly kind: 'stop' }
  | { readonly kind: 'time'; readonly id: number; readonly input: Input }
  /** `input` provides the console's data if this worker has replaced another, and has run nothing yet. */
  | { readonly kind: 'type'; readonly client: number; readonly line: string; readonly input: Input }
  /** Runs the editor's script from one of the console's clients. */
  | { readonly kind: 'eval'; readonly client: number; readonly input: Input }
  | { readonly kind: 'ask'; readonly queryId: number; readonly question: HelpRequest };

export type FromWorker =
  | { readonly kind: 'ready' }
  | { readonly kind: 'heard'; readonly client: number; readonly text: string; readonly isWaiting: boolean }
  /** The Data panel needs updating, because a console client has changed the data or a TTL has counted down. */
  | { readonly kind: 'data'; readonly data: KeyList }
  /**
   * The worker has disconnected the console's clients and discarded their changes, because the page now shows another
   * run or step.
   */
  | { readonly kind: 'reset' }
  | {
      readonly kind: 'answer';
      readonly queryId: number;
      readonly answer: Completions | HoverInfo | undefined;
    }
  | { readonly kind: 'begun'; readonly id: number }
  /** The script has ended or is paused. Preparing its result may still take a while. */
  | { readonly kind: 'halted'; readonly id: number }
  /** The worker has handled a `type` or `eval` message, and no script that it started is still running. */
  | { readonly kind: 'console-idle' }
  | { readonly kind: 'ran'; readonly id: number; readonly run: Run; readonly stepState: StepState }
  | { readonly kind: 'step-state'; readonly id: number; readonly stepState: StepState }
  | { readonly kind: 'timed'; readonly id: number; readonly timing: ProfileResult | undefined }
  | { readonly kind: 'checked'; readonly id: number; readonly findings: readonly PageDiagnostic[] };
