/**
 * The values of our own locks: a random name, a number, `@` and a label. A release can write a waiter's key during another
 * client's call, so the owner of a value must be recorded when the value is first sent, not when it is written.
 */
import type { Recorder, Sender } from './recorder.ts';

const LOCK_VALUE = /[0-9a-f]{24}-\d+(@[^\s|"\\]*)?/g;
const SHORTEST_VALUE = 26;

/** Records the sender as the owner of the values among these arguments that have none yet. */
export function recordOwners(recorder: Recorder, args: readonly string[], sender: Sender): void {
  for (const arg of args) {
    if (arg.length < SHORTEST_VALUE) continue;
    for (const [value] of arg.matchAll(LOCK_VALUE)) recorder.ownerOf(value, sender);
  }
}

/** Replaces values by the names of their owners. */
export function nameOwners(recorder: Recorder, text: string, sender: Sender): string {
  return text.replace(LOCK_VALUE, (value) => recorder.ownerOf(value, sender));
}
