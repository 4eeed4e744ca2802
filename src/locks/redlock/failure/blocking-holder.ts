/** Reads who holds a lock from its value (message/lock-value.ts), for error messages and listings. */

import { nameOf } from '../message/lock-value.ts';
import type { Held } from '../script/acquire.ts';

/** The holder that kept a call from getting its lock. See {@link LockUnavailable.holder}. */
export interface BlockingHolder {
  /** The holder's `label` option, which is `hostname:pid` by default. */
  readonly label: string;
  /** The name of the holder's host, or `undefined` if the holder doesn't report it. */
  readonly host: string | undefined;
  /** The holder's process ID. It is known whenever `host` is. */
  readonly pid: number | undefined;
  /** The time until the lock expires unless it is renewed, in milliseconds. */
  readonly remainingMs: number;
}

/** Extracts and decodes the label from a lock value. */
export function extractLabel(value: string): string {
  return decode(value.slice(nameOf(value).length + 1));
}

/** @param remainingMs -1 for a lock without a TTL */
export function parseHolder(value: string, remainingMs: number): BlockingHolder {
  const label = extractLabel(value);
  const [, origin] = nameOf(value).split('~');
  const [, host, pid] = /^(.*):(\d+)$/s.exec(origin === undefined ? label : decode(origin)) ?? [];
  return {
    label,
    host,
    pid: pid === undefined ? undefined : Number(pid),
    remainingMs: remainingMs < 0 ? Number.POSITIVE_INFINITY : Math.ceil(remainingMs),
  };
}

/** @param processLabel a process's encoded default label */
export function isHeldByProcess({ host, pid }: BlockingHolder, processLabel: string): boolean {
  return `${host}:${pid}` === decode(processLabel);
}

/** Returns a sentence for an error message. Another process has chosen the strings, so they are quoted. */
export function describeBlockingHolder({ label, host, pid, remainingMs }: BlockingHolder): string {
  const hasOwnLabel = label !== '' && label !== `${host}:${pid}`;
  const names = [
    ...(hasOwnLabel ? [JSON.stringify(label)] : []),
    ...(host === undefined ? [] : [`process ${pid} on ${JSON.stringify(host)}`]),
  ];
  const left = Number.isFinite(remainingMs) ? `${(remainingMs / 1_000).toFixed(1)} s left` : 'no TTL';
  return `The holder is ${names.join(', ') || 'unnamed'}, with ${left}`;
}

function decode(encoded: string): string {
  return encoded.replace(/(%[0-9a-f]{2})+/g, (bytes) =>
    Buffer.from(bytes.replaceAll('%', ''), 'hex').toString(),
  );
}

/** Returns the holder that the most servers have named, with the time that it has left `ageMs` after their replies. */
export function findLikeliestHolder(refusals: readonly Held[], ageMs: number): BlockingHolder | undefined {
  const named = refusals.filter(({ holder }) => holder !== undefined);
  const countOf = ({ holder }: Held) => named.filter((each) => each.holder === holder).length;
  const [first] = named.toSorted((a, b) => countOf(b) - countOf(a));
  if (first?.holder === undefined) return undefined;
  return parseHolder(first.holder, first.leftMs < 0 ? -1 : Math.max(0, first.leftMs - ageMs));
}
