/** Union, intersection and difference of sorted sets and sets, with weights. */

import { type ByteString, compareBytes } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { Dict } from '../../../base/structs/dict.ts';
import { SetValue } from '../../keyspace/value/set.ts';
import type { ZSetValue } from '../../keyspace/value/zset.ts';
import type { SortedEntries } from './result.ts';

/** How the weighted scores of a member are combined. `count` sums the weights alone. */
export type Aggregate = 'sum' | 'min' | 'max' | 'count';

/** One input. `value` is undefined if the key does not exist. */
export interface WeightedInput {
  readonly value: ZSetValue | SetValue | undefined;
  weight: number;
}

export type Operation = (inputs: readonly WeightedInput[], aggregate: Aggregate) => SortedEntries;

/** In a plain set every member has this score. */
const PLAIN_SET_SCORE = 1;

function sizeOf({ value }: WeightedInput): number {
  return value?.size ?? 0;
}

function scoreIn({ value }: WeightedInput, member: ByteString): number | undefined {
  if (value instanceof SetValue) return value.has(member) ? PLAIN_SET_SCORE : undefined;
  return value?.entries.scoreOf(member);
}

/** Calls `visit` for each entry of an input. */
function forEachEntry({ value }: WeightedInput, visit: (score: number, member: ByteString) => void): void {
  if (value instanceof SetValue) for (const member of value.members()) visit(PLAIN_SET_SCORE, member);
  else value?.entries.range(0, value.size, visit);
}

/** Multiplies a score by its weight. As in Redis, infinity times zero is 0. */
function applyWeight(score: number, weight: number): number {
  const product = score * weight;
  return Number.isNaN(product) ? 0 : product;
}

/** Combines two scores as Redis does. Unlike with Math.min and Math.max, -0 equals 0 and NaN never replaces a score. */
function aggregateScores(total: number, score: number, aggregate: Aggregate): number {
  if (aggregate === 'sum' || aggregate === 'count') {
    const sum = total + score;
    return Number.isNaN(sum) ? 0 : sum;
  }
  const replaces = aggregate === 'min' ? score < total : score > total;
  return replaces ? score : total;
}

export function sortBySize(inputs: readonly WeightedInput[]): readonly WeightedInput[] {
  return [...inputs].sort((a, b) => sizeOf(a) - sizeOf(b));
}

/** Calls `visit` for each member that is in all inputs, until it returns false. The smallest input must come first. */
export function forEachCommonMember(
  inputs: readonly WeightedInput[],
  aggregate: Aggregate,
  visit: (score: number, member: ByteString) => boolean,
): void {
  const [smallest, ...others] = inputs;
  if (smallest === undefined) return;
  let over = false;
  forEachEntry(smallest, (score, member) => {
    if (over) return;
    let total = applyWeight(aggregate === 'count' ? 1 : score, smallest.weight);
    for (const other of others) {
      const its = scoreIn(other, member);
      if (its === undefined) return;
      total = aggregateScores(total, (aggregate === 'count' ? 1 : its) * other.weight, aggregate);
    }
    over = !visit(total, member);
  });
}

export function intersection(inputs: readonly WeightedInput[], aggregate: Aggregate): SortedEntries {
  const scores: number[] = [];
  const members: ByteString[] = [];
  forEachCommonMember(sortBySize(inputs), aggregate, (score, member) => {
    allocationMeter.reserveOrThrow(2 * ESTIMATED_BYTES.pushed);
    scores.push(score);
    members.push(member);
    return true;
  });
  return sortEntries(scores, members);
}

export function union(inputs: readonly WeightedInput[], aggregate: Aggregate): SortedEntries {
  const totals = new Dict<number>();
  for (const input of sortBySize(inputs))
    forEachEntry(input, (score, member) => {
      const value = applyWeight(aggregate === 'count' ? 1 : score, input.weight);
      allocationMeter.reserveOrThrow(ESTIMATED_BYTES.member);
      const slot = totals.findOrInsert(member, value);
      if (slot >= 0) totals.setAt(slot, aggregateScores(totals.valueAt(slot), value, aggregate));
    });
  return sortEntries(totals.values, totals.keys);
}

export function difference(inputs: readonly WeightedInput[]): SortedEntries {
  const [first, ...others] = inputs;
  const scores: number[] = [];
  const members: ByteString[] = [];
  if (first !== undefined)
    forEachEntry(first, (score, member) => {
      if (others.some((other) => scoreIn(other, member) !== undefined)) return;
      allocationMeter.reserveOrThrow(2 * ESTIMATED_BYTES.pushed);
      scores.push(score);
      members.push(member);
    });
  return sortEntries(scores, members);
}

/** Sorts by score, then member. Scores are compared, not subtracted, because they may be infinite. */
function sortEntries(scores: readonly number[], members: readonly ByteString[]): SortedEntries {
  allocationMeter.reserveOrThrow(members.length * ESTIMATED_BYTES.object);
  const indexes = members.map((_, index) => index);
  indexes.sort((a, b) => {
    const one = scores[a]!;
    const other = scores[b]!;
    if (one !== other) return one < other ? -1 : 1;
    return compareBytes(members[a]!, members[b]!);
  });
  return {
    scores: indexes.map((index) => scores[index]!),
    members: indexes.map((index) => members[index]!),
  };
}
