/** Formats how the `--target` services respond to something in a script, for use in a diagnostic. */
import type {
  AddedFeature,
  Target,
  TargetBehaviour,
} from '../../../embedded/portable/target/target-types.ts';

export interface TargetResponse {
  readonly target: Target;
  readonly behaviour: TargetBehaviour;
}

/** How each target responds to the code at one offset in a script, such as the error that it returns. */
export interface PortabilityProblem {
  readonly at: number;
  readonly responses: readonly TargetResponse[];
  readonly fix?: string | undefined;
  /** The key and the command, which replace `<key>` and `<command>` in the targets' error messages. */
  readonly key?: string | undefined;
  readonly command?: string | undefined;
  /** Identifies the underlying problem. Of several diagnostics with the same cause, only one is shown. */
  readonly cause?: string;
  /** Set if the problem is that the targets may be too old for this option or function. */
  readonly addition?: AddedFeature;
}

export function failsOnAnyTarget(answers: readonly TargetResponse[]): boolean {
  return answers.some(({ behaviour }) => behaviour.verdict === 'fails');
}

/** Builds a diagnostic's message from the problem, how each target responds to it, and the suggested fix. */
export function describeResponses(
  problem: string,
  { responses, fix, key = '...', command = '' }: PortabilityProblem,
): string {
  const text = responses
    .map(formatResponse)
    .join('; ')
    .replaceAll('<key>', () => key)
    .replaceAll('<command>', command);
  return `${problem}. ${text}${fix === undefined ? '' : `. Fix: ${fix}`}`;
}

/** Formats one answer, such as `Dragonfly: 'script tried accessing undeclared key, key: a'`. */
function formatResponse({ target, behaviour }: TargetResponse): string {
  const { verdict, reply, note } = behaviour;
  const { kind, date } = behaviour.source ?? target.source;
  // Vendors' documentation and users' reports may be outdated, so show their date.
  const isOld = (kind === 'page' || kind === 'thread') && date !== 'undated';
  const name = isOld
    ? `${target.displayName} (${kind === 'page' ? 'documented' : 'reported'} in ${date})`
    : target.displayName;
  if (verdict === 'differs' || verdict === 'unknown') return `${name}: ${note}`;
  const place =
    verdict === 'some-nodes' ? ' on some nodes, unless the key shares a hash tag with one in KEYS' : '';
  const text = reply === undefined ? `${name} rejects it${place}` : `${name}${place}: '${reply}'`;
  return note === undefined ? text : `${text} (${note})`;
}
