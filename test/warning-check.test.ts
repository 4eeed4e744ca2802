/** Tests the check that fails a test for an unexpected process warning. */
import { EventEmitter } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { warn, warnOnce } from '../src/base/input/warning.ts';
import {
  allowWarning,
  captureWarnings,
  checkWarnings,
  expectWarning,
  resetWarnings,
} from './support/warnings.ts';

/** Runs `body` as a test of its own. */
const check = (body: () => unknown) =>
  checkWarnings(async () => {
    resetWarnings();
    await body();
  });

/** Returns the messages that Node would print meanwhile. */
async function listPrinted(work: () => Promise<void>): Promise<readonly string[]> {
  const listeners = process.listeners('warning');
  const printed = vi.fn<(warning: Error) => void>();
  process.removeAllListeners('warning').on('warning', printed);
  try {
    await work();
    await new Promise(setImmediate);
    return printed.mock.calls.map(([{ message }]) => message);
  } finally {
    process.off('warning', printed);
    for (const listener of listeners) process.on('warning', listener);
  }
}

afterEach(resetWarnings);

it('a warning fails a test that has only declared another code', async () => {
  const test = check(async () => {
    allowWarning('OTHER');
    await new Promise(setImmediate);
    warn('CODE', 'surprise');
  });
  await expect(test).rejects.toThrow('Unexpected warning CODE: surprise');
});

it('an expected warning must be emitted, but an allowed one need not', async () => {
  await expect(check(() => expectWarning('CODE'))).rejects.toThrow('Expected the warning CODE');
  await check(() => [expectWarning('CODE'), warn('CODE', 'as planned')]);
  await check(() => allowWarning('CODE'));
});

it('a late warning is printed, and neither reaches the next test nor suppresses its warning', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  await check(() => void promise.then(() => warnOnce('CODE', 'second')));
  const printed = await listPrinted(() =>
    check(async () => {
      const warnings = captureWarnings();
      warnOnce('CODE', 'first');
      resolve();
      await promise;
      expect(warnings).toEqual(['first']);
      for (const message of ['first', 'second']) warnOnce('CODE', message);
      expect(warnings).toEqual(['first', 'second']);
    }),
  );
  expect(printed).toContain('second');
});

it.each([
  ['a warning about a timeout', () => warn('TIDELOCK_SLOW_JOB', 'slow'), 'slow'],
  [
    "one of Node's own warnings",
    () => new EventEmitter().setMaxListeners(1).on('a', Date).on('a', Date),
    'leak',
  ],
])('%s is printed, and fails no test', async (_, cause, text) => {
  expect(await listPrinted(() => check(cause))).toContainEqual(expect.stringContaining(text));
});
