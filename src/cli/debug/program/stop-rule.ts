/**
 * StopRule: in which of the calls of a program the debugger stops. Without breakpoints, that is each call, before its first line;
 * with them, only the calls that reach one.
 */
import { basename } from 'node:path';
import type { ByteString } from '../../../base/bytes.ts';
import type { HandedCall } from '../../../engine/script/handed-call.ts';
import type { Breakpoints } from '../target/breakpoints.ts';
import { fileNamed } from '../target/code-line.ts';
import type { CallSource } from './call-source.ts';

/** `stop`: before its first line; `run`: it may reach a place to stop; `pass`: it cannot. */
export type Decision = 'stop' | 'run' | 'pass';

/** A script may ask for the debugger itself. */
const REQUEST = /\bredis\.breakpoint\b/;

export class StopRule {
  readonly #breakpoints: Breakpoints;
  /** Keys whose changes stop a script. */
  watchedKeys: readonly ByteString[] = [];
  /** A file, a function, or text of the script. Default: the scripts in files of the project. */
  readonly #wanted: string | undefined;

  constructor(breakpoints: Breakpoints, wanted: string | undefined) {
    this.#breakpoints = breakpoints;
    this.#wanted = wanted;
  }

  decide(call: HandedCall, source: CallSource): Decision {
    if (!this.#isWanted(call, source)) return 'pass';
    const places = this.#breakpoints.all;
    if (places.length === 0 && this.watchedKeys.length === 0) return 'stop';
    const isReachable = places.some(({ file }) => fileNamed(source, file) !== undefined);
    return isReachable || this.watchedKeys.length > 0 || REQUEST.test(source.text) ? 'run' : 'pass';
  }

  #isWanted({ name, kind }: HandedCall, source: CallSource): boolean {
    const wanted = this.#wanted;
    if (wanted === undefined) return !source.isForeign;
    if (kind === 'function' && name === wanted) return true;
    const isNamed = [...source.included].some(
      (file) =>
        file === wanted || file.endsWith(`/${wanted}`) || basename(file).replace(/\..*/, '') === wanted,
    );
    return isNamed || source.names.includes(wanted) || source.text.includes(wanted);
  }
}
