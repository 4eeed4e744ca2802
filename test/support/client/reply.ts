/** Formats the replies of a client library as comparable strings, including their types, classes and errors. */
import { inspect } from 'node:util';

/** Formats a call's result or error as a string. */
export async function describeOutcome(call: unknown): Promise<string> {
  try {
    return formatReply(await call);
  } catch (error) {
    return describeError(error);
  }
}

/** Formats a reply, leaving out the stack traces of its errors. */
function formatReply(reply: unknown): string {
  return inspect(reply, { depth: 20, maxArrayLength: 2000, breakLength: 120 }).replace(/\n +at .*/g, '');
}

/** Returns the name and message of an error, and of any nested errors. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return `throws ${inspect(error)}`;
  const { replies } = error as { replies?: readonly unknown[] };
  const parts = replies?.map((reply) => (reply instanceof Error ? describeError(reply) : formatReply(reply)));
  return `throws ${error.constructor.name}: ${error.message}${parts === undefined ? '' : ` [${parts.join(', ')}]`}`;
}

/**
 * Makes a call after the previous one has finished. A rejected AUTH needs this: if it is in the same write as other
 * requests, Valkey 8.1.1 loses its reply, and the client waits for ever.
 */
export async function callAfter<Reply>(before: Promise<unknown>, call: () => Promise<Reply>): Promise<Reply> {
  await describeOutcome(before);
  return call();
}

/** Sorts an array or an object's entries, for replies whose order is unspecified. */
export async function sorted(call: Promise<unknown>): Promise<unknown> {
  const reply = await call;
  const parts = Array.isArray(reply) ? reply : Object.entries(reply as object);
  return parts.map((part) => inspect(part, { depth: 20 })).sort();
}

/** Keeps only the types and field names, for replies that differ each time. */
export async function shapeOf(call: Promise<unknown>): Promise<unknown> {
  return shape(await call);
}

function shape(value: unknown): unknown {
  if (Buffer.isBuffer(value)) return 'a Buffer';
  if (value === null || typeof value !== 'object') return typeof value;
  if (Array.isArray(value)) return [...new Set(value.map((part) => inspect(shape(part))))];
  if (value instanceof Date) return 'a Date';
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, shape(part)]));
}

/** Returns the names in a reply that consists of `name:value` lines or `name=value` pairs. */
export async function namesIn(call: Promise<unknown>): Promise<unknown> {
  return String(await call).match(/(?<=^|\s)[\w-]+(?=[:=])/gm);
}

/**
 * Returns a function that maps a TTL to `setSeconds` if only the time since this call explains their difference. Call it
 * in the same turn of the event loop in which the TTL is set.
 */
export function withoutDelay(setSeconds: number): (seconds: number) => number {
  const startMs = performance.now();
  return (seconds) => {
    const maxLostSeconds = Math.floor((performance.now() - startMs + 500) / 1_000);
    return seconds <= setSeconds && seconds >= setSeconds - maxLostSeconds ? setSeconds : seconds;
  };
}

/** Like `withoutDelay`, for the TTLs of hash fields. */
export function eachWithoutDelay(
  setSeconds: number,
): (ttls: readonly number[] | null) => number[] | undefined {
  const asSet = withoutDelay(setSeconds);
  return (ttls) => ttls?.map(asSet);
}
