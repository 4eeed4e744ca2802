/** The drop-in's `ExecutionError` can be copied like that of redlock 5, without printing its clients. */
import { createRequire } from 'node:module';
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { ExecutionError } from '../../../src/node-redlock.ts';

const require = createRequire(import.meta.url);

it.each([
  ['redlock 5', require('redlock').ExecutionError],
  ['the drop-in', ExecutionError],
])('keeps the attempts in a copy of an error of %s', (_, ErrorClass) => {
  const attempts = [Promise.resolve({})];
  const error = new ErrorClass('failed', attempts);
  expect({ ...error }.attempts).toBe(attempts);
  expect(error).toEqual(new ErrorClass('failed', attempts));
  expect(error).not.toEqual(new ErrorClass('failed', []));
  error.attempts = [];
  expect(error.attempts).toEqual([]);
});

it('hides the clients without custom inspection, which Node turns off for an uncaught error', () => {
  const votes = { votesFor: new Set([{ password: 'secret' }]) };
  const error = new ExecutionError('failed', [Promise.resolve(votes as never)]);
  expect(inspect(error, { customInspect: false, depth: null })).not.toContain('secret');
});
