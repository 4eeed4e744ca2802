/**
 * Keyspace notifications: parses and formats `notify-keyspace-events`, and builds the keyspace and keyevent messages.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';

/** The bit flag for each letter in `notify-keyspace-events`. */
export const EVENT_CLASS = {
  K: 1,
  E: 2,
  g: 4,
  $: 8,
  l: 16,
  s: 32,
  h: 64,
  z: 128,
  x: 256,
  e: 512,
  t: 1024,
  m: 2048,
  d: 8192,
  n: 16384,
} as const;
export type EventClass = Exclude<keyof typeof EVENT_CLASS, 'K' | 'E'>;

const ALL = 'g$lshzxetd';
/** The classes that `A` stands for, in the order in which CONFIG GET lists them. */
const WRITTEN = ['g', '$', 'l', 's', 'h', 'z', 'x', 'e', 't', 'd'] as const;
/**
 * The letters that CONFIG GET lists after those in WRITTEN. `n` isn't among them because, as in Redis, it is omitted
 * when the output contains `A`.
 */
const WRITTEN_APART = ['K', 'E', 'm'] as const;

/** Parses a setting such as `KEA` into a bit mask. Returns undefined if it contains an unknown letter. */
export function parseEventClasses(text: string): number | undefined {
  let mask = 0;
  for (const letter of text) {
    if (letter === 'A') for (const each of ALL) mask |= EVENT_CLASS[each as EventClass];
    else if (letter in EVENT_CLASS) mask |= EVENT_CLASS[letter as EventClass];
    else return undefined;
  }
  return mask;
}

/** Formats a bit mask as letters, in the same order as Redis. */
export function formatEventClasses(mask: number): string {
  const has = (letter: keyof typeof EVENT_CLASS): boolean => (mask & EVENT_CLASS[letter]) !== 0;
  const all = WRITTEN.every(has);
  let text = all ? 'A' : [...WRITTEN, 'n' as const].filter(has).join('');
  for (const letter of WRITTEN_APART) if (has(letter)) text += letter;
  return text;
}

/**
 * Returns the (channel, message) pairs for an event: the keyspace form if K is set, and the keyevent form if E is set.
 */
export function eventMessages(
  mask: number,
  db: number,
  event: string,
  key: ByteString,
): readonly (readonly [ByteString, ByteString])[] {
  const messages: [ByteString, ByteString][] = [];
  if ((mask & EVENT_CLASS.K) !== 0) messages.push([bytes(`__keyspace@${db}__:${key}`), bytes(event)]);
  if ((mask & EVENT_CLASS.E) !== 0) messages.push([bytes(`__keyevent@${db}__:${event}`), key]);
  return messages;
}
