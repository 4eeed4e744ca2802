/** Reads what a search says about the things that it couldn't check. */
import { expect, vi } from 'vitest';
import { type ExploreOptions, explore, NoVerdict } from '../../../src/race.ts';

/** Expects an exploration to fail without a verdict, and returns the error's message. */
export async function noVerdictOf(options: ExploreOptions): Promise<string> {
  const error = await explore(options).catch((thrown) => thrown);
  expect(error, error.message ?? error.summary).toBeInstanceOf(NoVerdict);
  return error.message;
}

/** Expects an exploration to pass without being complete, and returns the warning that it prints. */
export async function warningOf(options: ExploreOptions): Promise<string> {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  try {
    expect(await explore(options)).toMatchObject({ isComplete: false, isConclusive: false });
    return String(warn.mock.lastCall?.[0]);
  } finally {
    warn.mockRestore();
  }
}
