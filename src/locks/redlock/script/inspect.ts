/** Reads a server's record, to plan its recovery. */

import source from '../../../../lua/locks/inspect.lua';
import { type Answer, findField, findNumber } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const INSPECT = {
  name: 'inspect',
  source,
  head: 'head',
  callArgs: ['flags'],
  isUnbatched: true,
  keys: [],
  args: ['read_name'],
} as const;

export type InspectReply =
  | { readonly kind: 'voting'; readonly high: number; readonly bootstrapMarkers: readonly string[] }
  | { readonly kind: 'amnesiac'; readonly nowMs: number; readonly marker: string }
  | { readonly kind: 'quarantined'; readonly remainingMs: number; readonly high: number }
  | { readonly kind: 'unrecovered'; readonly untilMs: number; readonly high: number };

/** @param name is unique, and becomes part of the marker of a server that hasn't joined the quorum */
export function inspectRequest(record: string, name: string): Request<InspectReply> {
  const args = encodeArgs(INSPECT.args, { read_name: name });
  return { script: INSPECT, firstKey: record, keys: [], args, parse: parseRecord };
}

function parseRecord(answer: Answer): InspectReply | undefined {
  const [kind] = answer;
  const high = findNumber(answer, 'high');
  const [untilMs, nowMs] = [findNumber(answer, 'until_ms'), findNumber(answer, 'now_ms')];
  if (kind === 'voting' && Number.isFinite(high))
    return { kind, high, bootstrapMarkers: findField(answer, 'marks')?.split(',') ?? [] };
  if (kind === 'amnesiac' && Number.isFinite(nowMs))
    return { kind, nowMs, marker: findField(answer, 'mark') ?? '' };
  if (kind === 'quarantined') return { kind, remainingMs: findNumber(answer, 'left_ms'), high };
  return kind === 'unrecovered' && Number.isFinite(untilMs + high) ? { kind, untilMs, high } : undefined;
}
