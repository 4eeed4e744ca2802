/** Reports each bug once. One run usually violates several guarantees, and the later ones refer to the first. */
import type { Finding } from '../search/search.ts';
import { replaceIdsWithNames } from './display-name.ts';
import { type ReplayCommand, replayCommand } from './replay-command.ts';
import { stripControlCharacters } from './story.ts';
import { writeFailure } from './text-timeline.ts';

type Failure = Pick<Finding, 'history' | 'judged' | 'promise' | 'verdict'>;

export class FailureReporter {
  readonly #replayCommand: ReplayCommand;
  readonly #shown: Failure[] = [];

  constructor(command = replayCommand) {
    this.#replayCommand = command;
  }

  /** Returns the whole report, or two lines if a run that was shown earlier has such a violation too. */
  report(failure: Failure): string {
    const { history, judged, promise: guarantee, verdict: label } = failure;
    for (const earlier of this.#shown) {
      // A test runner may retry a test.
      if (earlier.promise === guarantee && earlier.verdict === label) break;
      const violation = earlier.judged.violations.find(
        ({ promise, verdict }) => promise === guarantee && verdict === label,
      );
      if (violation === undefined) continue;
      const sentence = stripControlCharacters(replaceIdsWithNames(violation.sentence, violation.resource));
      return `${sentence}\nThe run that is shown for \`${earlier.promise}\` also violates \`${guarantee}\`, so fix that first.`;
    }
    this.#shown.push(failure);
    return writeFailure(history, judged, { replayCommand: this.#replayCommand, guarantee });
  }
}
