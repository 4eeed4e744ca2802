/** Errors that leave a lock untested, with their place in the user's sources. */
import { NotSimulated } from '../../simulation/builtin/not-simulated.ts';
import { isInstalledFile } from '../../simulation/project.ts';
import type { Frame } from '../../simulation/stack-frame.ts';

/** An error that a run has met. Its stack is kept out of the history, which must be portable. */
export interface Crash {
  readonly error: Error;
  /** The stack in the user's sources, innermost first. */
  readonly frames: readonly Frame[];
}

export function formatFrames(frames: readonly Frame[]): readonly string[] {
  return frames.map(({ file, line, column }) => `    at ${file}:${line}:${column}`);
}

/** Reports a gap in the simulation that leaves a lock untested. */
export function createNotTestedError(library: string, gap: Crash): Error {
  const headline = `${library} was not tested: ${gap.error.message}. This is a limit of the lab, not a bug in your lock.`;
  return new Error(describeGap(headline, gap));
}

/** Reports a failed run in which the lock had caught a refusal. The lab can't tell whether that caused the failure. */
export function createInconclusiveError(library: string, gap: Crash, failure: string): Error {
  const headline =
    `${library} was not tested: ${gap.error.message}. It caught that error, and the run then failed, ` +
    `which may or may not be a bug in your lock: ${failure}`;
  return new Error(describeGap(headline, gap));
}

/** Returns the warning for a lock that passed, but only by doing without something that the lab refused. */
export function describeCaughtRefusal(library: string, gap: Crash): string {
  return describeGap(
    `${library} caught an error, so only its fallback was tested: ${gap.error.message}.`,
    gap,
  );
}

/** Shows where the feature was used, and the user's own code that led there. */
function describeGap(headline: string, { error, frames }: Crash): string {
  const lines = [
    headline,
    ...formatFrames(frames.filter(({ file }, depth) => depth === 0 || !isInstalledFile(file))),
    ...(error instanceof NotSimulated ? [error.advice] : []),
  ];
  return lines.join('\n');
}
