/**
 * UseRecorder: remembers what the scripts of a process do that not every server allows, each kind once for a line. Who reads
 * it decides for which targets that matters.
 */

import type { ByteString } from '../../base/bytes.ts';
import type { Command } from '../../core/command/command.ts';
import type { Point, Probe } from '../../vm/code/probe.ts';
import { OP, opOf } from '../../vm/code/proto.ts';
import {
  areInSeveralSlots,
  hasOneKey,
  keysOf,
  type ScriptCall,
  type Touched,
  touchedByCall,
  touchedByCommand,
} from '../touched-rule.ts';

/** A kind of use, and an example of it. */
export interface SeenUse {
  /** From 1; 0 for the call itself, and where it is not known. */
  readonly line: number;
  /** Undefined for the call itself. */
  readonly command?: string;
  readonly touched: readonly Touched[];
  /** The keys in KEYS. */
  readonly declared: readonly ByteString[];
}

/** A script or a library of functions, and what it did. */
export interface RecordedScript {
  /** Its text. A first line with `#!lua` is empty here. */
  readonly source: string;
  readonly flags: readonly string[];
  readonly uses: readonly SeenUse[];
}

/** More keys than this are not kept of an example. */
const MOST_KEYS = 8;

/** A script, as the recorder keeps it. */
export interface Recorded {
  readonly source: ByteString;
  readonly flags: readonly string[];
  readonly uses: Map<string, SeenUse>;
  /** Bits of the kinds of calls that were seen. */
  calls: number;
  /** For each line: the commands that were seen there with a key in KEYS, and no other key. */
  readonly plain: (ByteString[] | undefined)[];
  isNew: boolean;
}

/** A script that runs. */
export interface CalledText {
  readonly script: Recorded;
  readonly call: ScriptCall;
}

export class UseRecorder implements Probe {
  /** The line that is running. */
  readonly #cells = new Float64Array(1);
  readonly #scripts = new Map<string, Recorded>();
  readonly #onNew: () => void;

  /** @param onNew called when a script does something of a new kind */
  constructor(onNew: () => void = () => undefined) {
    this.#onNew = onNew;
  }

  before({ proto: { chunk, lines, code }, pc, isBeginning, name }: Point): string {
    // What a script compiles itself has no line of its own.
    const isUsers = chunk.name === '@user_script' || chunk.name === '@user_function';
    // A helper that computes an argument has changed the line by the time the command is called.
    const op = opOf(code[pc] as number);
    const isCall = op === OP.CALL || op === OP.TAILCALL;
    return (isBeginning || isCall) && isUsers ? `${name(this.#cells)}[0]=${lines[pc]};` : '';
  }

  /** What is remembered of a text with these flags; the same object each time. */
  scriptOf(source: ByteString, flags: readonly string[]): Recorded {
    const id = `${flags} ${source}`;
    let script = this.#scripts.get(id);
    if (script === undefined)
      this.#scripts.set(id, (script = { source, flags, uses: new Map(), calls: 0, plain: [], isNew: false }));
    return script;
  }

  // Programs call few scripts very often. What was seen before is found without new objects, which takes a fifth of the time.

  /** A script is called. */
  addCall(script: Recorded, call: ScriptCall): void {
    const { length } = call.declared;
    const kind = 1 << (length < 2 ? length : areInSeveralSlots(call.declared) ? 2 : 3);
    if ((script.calls & kind) !== 0) return;
    script.calls |= kind;
    this.#add(script, call, { line: 0, touched: touchedByCall(call) });
  }

  /**
   * It calls a command.
   * @param command undefined if there is none of that name
   * @param line default: the one that a VM with this probe runs
   */
  addCommand(
    { script, call }: CalledText,
    argv: readonly ByteString[],
    command: Command | undefined,
    line: number = this.#cells[0] as number,
  ): void {
    const name = argv[0] as ByteString;
    const isPlain = hasOneKey(command) && call.declared.includes(argv[1] as ByteString);
    const seen = isPlain ? (script.plain[line] ??= []) : undefined;
    if (seen?.includes(name)) return;
    seen?.push(name);
    const keys = keysOf(command, argv);
    this.#add(script, call, { line, command: name, touched: touchedByCommand(call, { argv, keys }) });
  }

  #add(script: Recorded, { declared }: ScriptCall, use: Omit<SeenUse, 'declared'>): void {
    let kind = `${use.line} ${use.command}`;
    for (const { rule } of use.touched) kind += ` ${rule}`;
    if (script.uses.has(kind)) return;
    const name = use.command === undefined ? {} : { command: use.command.toUpperCase() };
    script.uses.set(kind, { ...use, ...name, declared: declared.slice(0, MOST_KEYS) });
    script.isNew = true;
    this.#onNew();
  }

  /** The scripts that did something new since the last call, each with its number. */
  take(): readonly (readonly [index: number, script: RecordedScript])[] {
    return [...this.#scripts.values()].flatMap((script, index) => {
      if (!script.isNew) return [];
      script.isNew = false;
      const source = Buffer.from(script.source.replace(/^#!.*/, ''), 'latin1').toString();
      return [[index, { source, flags: script.flags, uses: [...script.uses.values()] }] as const];
    });
  }
}
