/** Explains an outcome that only passed because of a guess, and how to settle the question. */
import { isError } from '../../../base/error.ts';
import { ERROR_MESSAGE_KEY } from '../check/call-result.ts';
import type { ToleratedDifference } from '../check/serial-outcomes.ts';
import { callerLetter } from '../runtime/actor.ts';
import type { ToleratedRun } from '../search/runner.ts';
import { describeDifference, describeResults } from './mismatch.ts';

const USE_FINALLY_ADVICE = 'check the outcome yourself in `finally`';

export function describeToleratedRun(excused: ToleratedRun): string {
  const [difference, condition] = explainToleratedDifference(excused.match.toleratedDifferences[0]!, excused);
  return `${difference}. That is a race condition, unless ${condition}`;
}

function explainToleratedDifference(
  guess: ToleratedDifference,
  { run, serialOutcomes }: ToleratedRun,
): readonly [difference: string, condition: string] {
  const outcome = run.outcome as NonNullable<typeof run.outcome>;
  if (guess.kind === 'timer')
    return [
      'the outcome changes if a call begins before the timer that an earlier one has left behind fires',
      `you mean to batch or debounce the calls. In that case, ${USE_FINALLY_ADVICE}`,
    ];
  if (guess.kind === 'timeout')
    return [
      'a caller times out after another one has finished, but if the calls run one at a time, that only happens when it runs first',
      `it may miss the message or the write that it waits for. In that case, ${USE_FINALLY_ADVICE}`,
    ];
  if (guess.kind === 'jobs')
    return [
      'the workers always run several jobs at once, so their outcome may differ from that of one job at a time',
      `the jobs don't affect each other. To find out, add each job in a caller of its own, or ${USE_FINALLY_ADVICE}`,
    ];
  if (guess.kind === 'effect') {
    const { difference } = guess;
    const [found, expected] = describeDifference(difference);
    const isMissing = difference.kind === 'key' && difference.actual.text === undefined;
    return [
      `${found}, but if the calls run one at a time, ${expected}`,
      isMissing
        ? `the key is only a cache. In that case, add \`cacheKeys: [${quote(toKeyPattern(difference.name))}]\``
        : `that does no harm. In that case, ${USE_FINALLY_ADVICE}`,
    ];
  }
  const name = `caller ${callerLetter(guess.caller)}`;
  if (guess.kind === 'detail' && guess.name !== ERROR_MESSAGE_KEY)
    return [
      `${name} got the header ${guess.name}: ${outcome.resultDetails[guess.caller]?.[guess.name] ?? 'missing'}, but if the calls run one at a time, it is ${guess.expected}`,
      "the header doesn't matter. In that case, return only the status and body from your callers",
    ];
  const ending = run.callOutcomes[guess.caller];
  const thrown = ending?.kind === 'threw' ? ending.error : undefined;
  const test = isError(thrown)
    ? `result?.message === ${quote(thrown.message)}`
    : `result === ${thrown === undefined ? outcome.results[guess.caller] : '…'}`;
  return [
    describeResults(outcome, serialOutcomes),
    `${name} has noticed the conflict and done nothing. In that case, add \`refused: (result) => ${test}\``,
  ];
}

/** Removes the database number from a key's name, and replaces masked IDs with a wildcard. */
function toKeyPattern(name: string): string {
  return name.replace(/^\d+ /, '').replace(/<.*/, '*');
}

function quote(text: string): string {
  return `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`;
}
