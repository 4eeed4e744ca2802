/**
 * Attributes the values that tidelock's locks store in Redis to the calls that created them.
 *
 * A release can hand the lock to a waiter, so one client's call may write another client's value. The owner of a value
 * must therefore be recorded when the value is first sent, not when it is written.
 */
import { createValuePattern } from '../../../locks/redlock/message/lock-value.ts';
import type { Recorder, SendingCall } from './recorder.ts';

const LOCK_VALUE_PATTERN = createValuePattern();

/** Records `sender` as the owner of each lock value in `args` that has no owner yet. */
export function recordOwners(recorder: Recorder, args: readonly string[], sender: SendingCall): void {
  for (const arg of args)
    for (const value of arg.match(LOCK_VALUE_PATTERN) ?? []) recorder.ownerOf(value, sender);
}

/** Replaces the lock values in a string with the names of their owners. */
export function replaceValuesWithOwners(recorder: Recorder, text: string, sender: SendingCall): string {
  return text.replace(LOCK_VALUE_PATTERN, (value) => recorder.ownerOf(value, sender));
}
