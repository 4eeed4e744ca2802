/**
 * Decides in which script calls the debugger pauses while it debugs a command such as `npm test`. Without breakpoints,
 * it pauses before the first line of every call. With breakpoints, it only pauses in calls that hit a breakpoint.
 */
import { basename } from 'node:path';
import type { ByteString } from '../../../base/bytes.ts';
import type { ForwardedCall } from '../../../script-tools/debugger/forwarded-call.ts';
import type { Breakpoints } from '../target/breakpoints.ts';
import { findSourceFile } from '../target/code-line.ts';
import type { CallSource } from './call-source.ts';

/**
 * `stop`: pause before the first line. `run`: run in the debugger, because it might pause later. `pass`: don't debug
 * this call.
 */
export type StopDecision = 'stop' | 'run' | 'pass';

/** A script can pause itself by calling redis.breakpoint(). */
const BREAKPOINT_CALL_PATTERN = /\bredis\.breakpoint\b/;

export class StopRule {
  readonly #breakpoints: Breakpoints;
  /** A script pauses when it writes one of these keys. */
  watchedKeys: readonly ByteString[] = [];
  /**
   * The value of `--script`: a file, a function name, or text in the script. If undefined, all scripts in the project's
   * files are debugged.
   */
  readonly #scriptFilter: string | undefined;

  constructor(breakpoints: Breakpoints, scriptFilter: string | undefined) {
    this.#breakpoints = breakpoints;
    this.#scriptFilter = scriptFilter;
  }

  decide(call: ForwardedCall, source: CallSource): StopDecision {
    if (!this.#matchesScriptFilter(call, source)) return 'pass';
    const places = this.#breakpoints.all;
    if (places.length === 0 && this.watchedKeys.length === 0) return 'stop';
    const isReachable = places.some(({ file }) => findSourceFile(source, file) !== undefined);
    return isReachable || this.watchedKeys.length > 0 || BREAKPOINT_CALL_PATTERN.test(source.text)
      ? 'run'
      : 'pass';
  }

  #matchesScriptFilter({ name, kind }: ForwardedCall, source: CallSource): boolean {
    const scriptFilter = this.#scriptFilter;
    if (scriptFilter === undefined) return !source.isOutsideProject;
    if (kind === 'function' && name === scriptFilter) return true;
    const isNamed = [...source.includedFiles].some(
      (file) =>
        file === scriptFilter ||
        file.endsWith(`/${scriptFilter}`) ||
        basename(file).replace(/\..*/, '') === scriptFilter,
    );
    return isNamed || source.scriptFilterNames.includes(scriptFilter) || source.text.includes(scriptFilter);
  }
}
