/**
 * A history is the header and the events of one run. This file serialises histories canonically, so that equal
 * histories have equal bytes, and parses and validates them.
 */

import { createHash } from 'node:crypto';
import { enableCrossCopyInstanceof } from '../../../base/error.ts';
import type { LabEvent, RunHeader } from './event.ts';
import { checkEvent, checkHeader } from './event-schema.ts';
import { isJsonObject, type JsonObject } from './field-validator.ts';

/** The maximum number of events in a history. A run with more is probably stuck in a loop. */
export const MAX_EVENTS = 1_000_000;

/** The record of one simulated run. Checks, reports and pictures are all derived from it. */
export interface History {
  /** Describes what was run. */
  readonly header: RunHeader;
  /** The events, in chronological order. */
  readonly events: readonly LabEvent[];
}

/** Thrown by {@link readHistory} for an invalid line. */
export class HistoryError extends Error {
  static {
    enableCrossCopyInstanceof(HistoryError, 'HistoryError');
  }
  override readonly name = 'HistoryError';
  /** The number of the invalid line, starting at 1. */
  readonly line: number;
  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
    this.line = line;
  }
}

/**
 * Serialises a history as JSON Lines. Fields are sorted, so equal histories give equal strings.
 *
 * @example
 * ```ts
 * writeFileSync('run.jsonl', writeHistory(history));
 * ```
 */
export function writeHistory({ header, events }: History): string {
  return [header, ...events].map((row) => `${toCanonicalJson(row)}\n`).join('');
}

/** Returns the SHA-256 hash of the serialised history, in hex. Use it to check that two runs were identical. */
export function hashHistory({ header, events }: History): string {
  const hash = createHash('sha256').update(`${toCanonicalJson(header)}\n`);
  for (const event of events) hash.update(`${toCanonicalJson(event)}\n`);
  return hash.digest('hex');
}

/**
 * Parses a history that {@link writeHistory} has serialised.
 *
 * @throws HistoryError for the first invalid line
 *
 * @example
 * ```ts
 * const verdict = checkHistory(readHistory(readFileSync('run.jsonl', 'utf8')));
 * ```
 */
export function readHistory(text: string): History {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  if (lines.length > MAX_EVENTS + 1) throw new HistoryError(MAX_EVENTS + 2, 'too many events');
  const header = parseJsonLine(lines[0] ?? '{}', 1, checkHeader);
  let last = 0;
  const events = lines.slice(1).map((line, index) => {
    const event = parseJsonLine(line, index + 2, checkEvent);
    if ((event.at as number) < last)
      throw new HistoryError(index + 2, 'at must not be earlier than in the previous event');
    last = event.at as number;
    return event;
  });
  return { header: header as unknown as RunHeader, events: events as unknown as readonly LabEvent[] };
}

function parseJsonLine(
  line: string,
  number: number,
  validate: (row: JsonObject) => string | undefined,
): JsonObject {
  let row: unknown;
  try {
    row = JSON.parse(line);
  } catch {
    throw new HistoryError(number, 'invalid JSON');
  }
  if (!isJsonObject(row)) throw new HistoryError(number, 'each line must be a JSON object');
  const wrong = validate(row);
  if (wrong !== undefined) throw new HistoryError(number, wrong);
  return row;
}

function toCanonicalJson(value: unknown): string {
  return JSON.stringify(sortKeysDeep(value));
}

function sortKeysDeep(value: unknown): unknown {
  if (!isJsonObject(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const field of Object.keys(value).sort()) copy[field] = sortKeysDeep(value[field]);
  return copy;
}
