/**
 * What the page and its worker tell each other. The page draws and the worker has the engine, so that no script, however long
 * it runs, keeps the page from answering. All values are plain: they are copied.
 */

/** All that the outcome of a script depends on. */
export interface Input {
  readonly script: string;
  /** The name of the function to call, where the script is a library. */
  readonly functionName: string;
  /** Words as redis-cli reads them. */
  readonly keys: string;
  readonly args: string;
  /** The commands that fill the data before the script, one a line. */
  readonly data: string;
  /** The server to behave like; empty: Redis 7.0 with the commands of newer versions. */
  readonly server: string;
  /** The time of the engine, ms since the epoch. */
  readonly nowMs: number;
}

/** Data that were there before, with the bytes of strings as characters. */
export interface Dataset {
  /** As RESTORE takes them; a time to live of 0 is none. */
  readonly keys: readonly { readonly name: string; readonly payload: string; readonly ttlMs: number }[];
  /** The libraries, as FUNCTION RESTORE takes them. */
  readonly functions: string;
}

/** What `tidelock play` serves besides the page. */
export interface Project {
  /** The paths of scripts that can be opened and saved. */
  readonly files: readonly string[];
  /** A call to begin with. */
  readonly input?: Partial<Input>;
  readonly dataset?: Dataset;
}

/** A command of the script. */
export interface Command {
  /** How many lines had begun when it was called. */
  readonly step: number;
  readonly line: number;
  readonly words: string;
  readonly reply: string;
  readonly isWrite: boolean;
  /** What it has changed, as a command, where this is another one: `SREM` for `SPOP`. */
  readonly effect?: string;
}

export type Change = 'new' | 'gone' | 'changed';

/** A part of a value: a field, a member, an element; or the whole of a string. */
export interface Part {
  /** The field, member or id; empty for elements and strings. */
  readonly name: string;
  readonly text: string;
  /** The text before the script, where it has changed. */
  readonly before?: string;
  readonly change?: Change;
}

/** A key, compared with how it was before the script. */
export interface Key {
  readonly name: string;
  readonly type: string;
  readonly size: number;
  /** How long it lives; undefined: for ever. */
  readonly ttlMs?: number;
  readonly change?: Change;
  /** What changed comes before what did not, where there is not room for all. */
  readonly parts: readonly Part[];
  readonly hiddenParts: number;
}

/** The contents of the Data panel. */
export interface KeyList {
  readonly keys: readonly Key[];
  /** The number of further keys that aren't listed. */
  readonly hiddenKeys: number;
}

/** A moment of the run: before a line, or after the last one. */
export interface Moment extends KeyList {
  /** From 1; the last one is the end of the script. */
  readonly step: number;
  /** The line that comes next; undefined at the end. */
  readonly line?: number;
  /** The function that runs, where it is not the script itself. */
  readonly functionName?: string;
  readonly variables: readonly { readonly name: string; readonly text: string }[];
  /** How many commands were called before. */
  readonly commandCount: number;
}

/** A run of the script from its start to its end, or to where it was stopped. */
export interface Run {
  readonly steps: number;
  /** As redis-cli prints it; undefined where the script was stopped. */
  readonly reply?: string;
  readonly isError: boolean;
  /** The script is a library, one of whose functions is called. */
  readonly isLibrary: boolean;
  /** Why it was stopped before its end. */
  readonly stopped?: string;
  /** The first ones. */
  readonly commands: readonly Command[];
  readonly commandCount: number;
  /** What it wrote with redis.log and redis.debug. */
  readonly printed: readonly string[];
  /** Commands for the data that failed. */
  readonly dataErrors: readonly string[];
}

/** In which lines a script spends its time: a share from 0 to 1 for each. */
export interface Timing {
  readonly runs: number;
  readonly lines: readonly { readonly line: number; readonly share: number }[];
}

/** A mistake that was found without running the script. */
export interface Finding {
  readonly line: number;
  readonly column: number;
  readonly severity: 'error' | 'warning';
  readonly message: string;
  /** Changes of the script that remove it. */
  readonly cure?: {
    readonly title: string;
    readonly edits: readonly { readonly start: number; readonly end: number; readonly text: string }[];
  };
}

/** What a word can become. */
export interface Proposals {
  /** Where the word begins. */
  readonly from: number;
  readonly names: readonly { readonly name: string; readonly code?: string; readonly text?: string }[];
}

/** What something in the script is, from `start` to `end`. */
export interface Explanation {
  readonly start: number;
  readonly end: number;
  readonly code: string;
  readonly text: string;
}

/** A question about a place in a script. */
export interface Question {
  /** `usage`: of the command that a line begins with. */
  readonly about: 'completion' | 'explanation' | 'usage';
  readonly script: string;
  readonly at: number;
}

/** `id` numbers the inputs: an answer about an older one is of no use any more. */
export type ToWorker =
  | { readonly kind: 'load'; readonly dataset: Dataset }
  | { readonly kind: 'run'; readonly id: number; readonly input: Input }
  | { readonly kind: 'check'; readonly id: number; readonly input: Input }
  | { readonly kind: 'go'; readonly id: number; readonly step: number }
  /** To the next time that a line begins; after the last one, to the first. */
  | { readonly kind: 'seek'; readonly id: number; readonly line: number }
  | { readonly kind: 'stop' }
  | { readonly kind: 'time'; readonly id: number; readonly input: Input }
  | { readonly kind: 'type'; readonly client: number; readonly line: string }
  /** A client sends the script of the page. */
  | { readonly kind: 'eval'; readonly client: number; readonly input: Input }
  | { readonly kind: 'ask'; readonly number: number; readonly question: Question };

export type FromWorker =
  | { readonly kind: 'ready' }
  | { readonly kind: 'heard'; readonly client: number; readonly text: string; readonly isWaiting: boolean }
  /** The console's clients have changed the data, or time has passed for them. */
  | { readonly kind: 'data'; readonly data: KeyList }
  /** The console's clients were disconnected and their changes dropped, because another run or step is shown. */
  | { readonly kind: 'reset' }
  | { readonly kind: 'answer'; readonly number: number; readonly answer: Proposals | Explanation | undefined }
  | { readonly kind: 'begun'; readonly id: number }
  | { readonly kind: 'ran'; readonly id: number; readonly run: Run; readonly moment: Moment }
  | { readonly kind: 'moment'; readonly id: number; readonly moment: Moment }
  | { readonly kind: 'timed'; readonly id: number; readonly timing: Timing | undefined }
  | { readonly kind: 'checked'; readonly id: number; readonly findings: readonly Finding[] };
