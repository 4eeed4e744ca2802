/**
 * Keyspace notifications: parses and formats `notify-keyspace-events`, and builds the keyspace and keyevent messages.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';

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
  o: 1 << 15,
  c: 1 << 16,
  a: 1 << 17,
  S: 1 << 18,
  T: 1 << 19,
  I: 1 << 20,
  V: 1 << 21,
} as const;
type EventLetter = keyof typeof EVENT_CLASS;
export type EventClass = Exclude<EventLetter, 'K' | 'E' | 'S' | 'T' | 'I' | 'V'>;

/** The bits that select the channels for events about hash fields (Redis 8.8). */
export const FIELD_CHANNEL_MASK = EVENT_CLASS.S | EVENT_CLASS.T | EVENT_CLASS.I | EVENT_CLASS.V;
/** The bits that select channels rather than classes. Without any of them, nothing is published. */
export const CHANNEL_MASK = EVENT_CLASS.K | EVENT_CLASS.E | FIELD_CHANNEL_MASK;

/** The valid letters, as the error messages of Redis 7.0 and 8.8 list them. */
export const REDIS_7_0_LETTERS = 'Ag$lshzxeKEtmdn';
export const REDIS_8_8_LETTERS = `${REDIS_7_0_LETTERS}ocaSTIV`;

/** The classes that `A` stands for, in the order in which CONFIG GET lists them. `a` is for arrays. */
const EVENT_CLASSES_IN_ALIAS_A = [...'g$lshzxetda'] as readonly EventLetter[];
/** The classes that `A` doesn't include. As in Redis, CONFIG GET still omits them if its output contains `A`. */
const CLASSES_NOT_IN_A = [...'noc'] as readonly EventLetter[];
const EVENT_LETTERS_LISTED_LAST = [...'KEmSTIV'] as readonly EventLetter[];

/** Parses a setting such as `KEA` into a bit mask. Returns undefined if it contains an unknown letter. */
export function parseEventClasses(text: string): number | undefined {
  let mask = 0;
  for (const letter of text) {
    if (letter === 'A') for (const each of EVENT_CLASSES_IN_ALIAS_A) mask |= EVENT_CLASS[each];
    else if (letter in EVENT_CLASS) mask |= EVENT_CLASS[letter as EventLetter];
    else return undefined;
  }
  return mask;
}

/** Formats a bit mask in the same way as the Redis version that has the given `letters`. */
export function formatEventClasses(mask: number, letters = REDIS_7_0_LETTERS): string {
  const has = (letter: EventLetter): boolean => (mask & EVENT_CLASS[letter]) !== 0;
  const hasAll = EVENT_CLASSES_IN_ALIAS_A.every((letter) => has(letter) || !letters.includes(letter));
  return [
    ...(hasAll ? ['A'] : [...EVENT_CLASSES_IN_ALIAS_A, ...CLASSES_NOT_IN_A].filter(has)),
    ...EVENT_LETTERS_LISTED_LAST.filter(has),
  ].join('');
}

/**
 * Returns the (channel, message) pairs for an event: the keyspace form if K is set, and the keyevent form if E is set.
 */
export function buildKeyEventMessages(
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

/** An event that concerns some fields of a hash. */
export interface FieldEvent {
  readonly event: string;
  readonly key: ByteString;
  readonly fields: readonly ByteString[];
}

/** Like `buildKeyEventMessages`, for the subkey channels that S, T, I and V select. */
export function buildFieldEventMessages(
  mask: number,
  db: number,
  { event, key, fields }: FieldEvent,
): readonly (readonly [ByteString, ByteString])[] {
  const messages: (readonly [ByteString, ByteString])[] = [];
  const add = (letter: EventLetter, channel: string, message: string): void => {
    if ((mask & EVENT_CLASS[letter]) !== 0) messages.push([bytes(channel), bytes(message)]);
  };
  const list = fields.map((field) => `${field.length}:${field}`).join(',');
  add('S', `__subkeyspace@${db}__:${key}`, `${event}|${list}`);
  add('T', `__subkeyevent@${db}__:${event}`, `${key.length}:${key}|${list}`);
  // A newline separates the key from the field, so a key that contains one would be ambiguous.
  if (!key.includes('\n'))
    for (const field of fields) add('I', `__subkeyspaceitem@${db}__:${key}\n${field}`, event);
  add('V', `__subkeyspaceevent@${db}__:${event}|${key}`, list);
  return messages;
}
