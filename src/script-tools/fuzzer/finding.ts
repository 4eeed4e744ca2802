/** The results of fuzzing a script. */
import { formatEstimate } from '../profiler/work.ts';

/**
 * The kinds of bug that the fuzzer reports:
 *
 * - `runtime-error`: a Lua error or a rejected command, unless the script raises or returns the error on purpose
 * - `lost-expiry`: a key is left without a TTL, although every recorded call left it with one
 * - `bad-number`: a number is stored or returned as `nan`, `inf` or in exponent form, or has lost digits
 * - `lost-in-reply`: Redis cuts the reply off at a `nil`
 * - `endless-loop`: the script doesn't end
 * - `slow-at-scale`: the script's work grows faster than its data, or grows although its reply and its writes don't
 * - `invariant`: the invariant that you passed to `fuzzScript` doesn't hold
 */
export type FuzzRule =
  | 'runtime-error'
  | 'lost-expiry'
  | 'bad-number'
  | 'lost-in-reply'
  | 'endless-loop'
  | 'slow-at-scale'
  | 'invariant';

/** How the work of a `slow-at-scale` finding grows. */
export interface FuzzScale {
  /** 1 if the work is linear in the size of the data, 2 if it is quadratic, and so on. */
  readonly degree: number;
  /** The estimated time of the call on redis-server, with 100,000 members or keys. */
  readonly estimatedMs: number;
  /** The size at which the estimate passes Redis's limit of five seconds, if it ever does. */
  readonly blockingSize: number | undefined;
  /** How such a script is usually fixed. */
  readonly fix: string;
}

/** A bug that the fuzzer has found. */
export interface FuzzFinding {
  /** The file that contains the line. For a line that is in no file, this is a saved copy of the script. */
  readonly file: string;
  /** The line in that file, starting at 1. */
  readonly line: number;
  /** The kind of bug. */
  readonly rule: FuzzRule;
  /** `warning` if it takes an unusual argument or stored value, which your code can check, or if the script is only slow, and otherwise `error`. */
  readonly severity: 'error' | 'warning';
  /** A description of the bug. */
  readonly message: string;
  /** The one change that causes the bug, such as `"stock" is missing`. */
  readonly change: string;
  /** If `message` names no command: the command whose reply most likely led to the bug, such as `GET "stock" returned nil`. */
  readonly after?: string;
  /** The keys that the script had changed when it ended or failed, one description for each. */
  readonly leftBehind: readonly string[];
  /** For `slow-at-scale`: the growth and the estimate. */
  readonly scale?: FuzzScale;
}

export function formatFinding({
  file,
  line,
  rule,
  severity,
  message,
  change,
  after,
  leftBehind,
  scale,
}: FuzzFinding): string {
  const label = rule === 'runtime-error' ? 'Not rolled back' : 'Left behind';
  return [
    `${file}:${line}  ${severity}  ${message} (${rule})`,
    `  When ${change}.`,
    ...(after === undefined ? [] : [`  After ${after}.`]),
    ...leftBehind.map((text) => `  ${label}: ${text}`),
    ...(scale === undefined ? [] : [`  ${describeEstimate(scale)}`, `  Fix: ${scale.fix}`]),
  ].join('\n');
}

function describeEstimate({ estimatedMs, blockingSize }: FuzzScale): string {
  const limit =
    blockingSize === undefined
      ? ''
      : ` It passes the 5 s limit at about ${blockingSize.toLocaleString('en')}.`;
  return `Estimate: the call blocks Redis for ${formatEstimate(estimatedMs)}.${limit}`;
}
