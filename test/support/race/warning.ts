/** Reads the warning of an incomplete search. */
import { expect, vi } from 'vitest';
import { type ExploreOptions, explore } from '../../../src/race.ts';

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
