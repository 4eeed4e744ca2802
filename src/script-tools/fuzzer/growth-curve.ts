/**
 * Fits how a call's work grows with the size of its data, and extrapolates it. Each unit of work of each line is fitted
 * separately, so a small quadratic term shows even while a large linear one dominates the total.
 */
import { type LineWork, NS_PER_UNIT, WORK_UNITS, type WorkUnit } from '../profiler/work.ts';

/** The work of a call on data of one size. */
export interface Sample {
  readonly size: number;
  readonly lines: readonly LineWork[];
}

/** One unit of work of one line. */
export interface Term {
  readonly line: number;
  readonly command: string;
  readonly unit: WorkUnit;
  /** The count at each of the curve's sizes. */
  readonly counts: readonly number[];
  /** 0 if the work is constant or logarithmic, 1 if it is linear or n log n, 2 if it is quadratic, and so on. */
  readonly degree: number;
}

export interface Curve {
  /** The measured sizes in ascending order. There are at least two. */
  readonly sizes: readonly number[];
  readonly terms: readonly Term[];
}

/** The size at which the tools compare scripts. */
export const REFERENCE_SIZE = 100_000;
export const LARGEST_SIZE = 1_000_000;
/** The sizes for which the profiler gives estimates. */
export const REPORTED_SIZES = [1000, REFERENCE_SIZE, LARGEST_SIZE];
/** The default of `busy-reply-threshold`. After this long, Redis answers other clients with BUSY errors. */
export const BUSY_THRESHOLD_MS = 5000;
/** Redis's limit for the members of a collection. */
const MAX_SIZE = 2 ** 32;
/** Growth that takes less than this at a million members isn't worth a name. */
const NEGLIGIBLE_MS = 0.5;

export function fitCurve(samples: readonly Sample[]): Curve {
  const sizes = samples.map(({ size }) => size);
  const terms = new Map<string, Omit<Term, 'degree'> & { readonly counts: number[] }>();
  for (const [i, { lines }] of samples.entries())
    for (const { line, command, work } of lines)
      for (const unit of WORK_UNITS) {
        if (work[unit] === 0) continue;
        const id = `${line} ${command} ${unit}`;
        const term = terms.get(id) ?? { line, command, unit, counts: sizes.map(() => 0) };
        terms.set(id, term);
        term.counts[i]! += work[unit];
      }
  return {
    sizes,
    terms: [...terms.values()].map((term) => ({ ...term, degree: fitDegree(sizes, term.counts) })),
  };
}

/**
 * Rounds the slope between the last two points of a log-log plot. Linear work that only starts at some size is steep at
 * first too, so the slope between the two points before must also be more than linear.
 */
export function fitDegree(sizes: readonly number[], counts: readonly number[]): number {
  const slopeBefore = (i: number): number =>
    Math.round(Math.log((counts[i]! + 1) / (counts[i - 1]! + 1)) / Math.log(sizes[i]! / sizes[i - 1]!));
  const last = sizes.length - 1;
  const degree = Math.max(0, slopeBefore(last));
  if (degree <= 1) return degree;
  if (counts[Math.max(0, last - 2)] === 0) return 1;
  return last === 1 || slopeBefore(last - 1) > 1 ? degree : 1;
}

export function estimateTermMs({ sizes }: Curve, { counts, degree, unit }: Term, size: number): number {
  const next = sizes.findIndex((each) => each >= size);
  const i = next < 0 ? sizes.length - 1 : Math.max(1, next);
  const [from, to] = [counts[i - 1]!, counts[i]!];
  const shape = (n: number): number => (degree === 0 ? Math.log(n) : n ** degree);
  const progress = (shape(size) - shape(sizes[i - 1]!)) / (shape(sizes[i]!) - shape(sizes[i - 1]!));
  // Work that has reached a batch limit stays there. Only the depth of a skiplist keeps growing.
  const isLevel = next < 0 && degree === 0 && (unit !== 'nodes' || to < from);
  return (Math.max(0, isLevel ? to : from + (to - from) * progress) * NS_PER_UNIT[unit]) / 1e6;
}

export function estimateMsAt(curve: Curve, size: number): number {
  return curve.terms.reduce((ms, term) => ms + estimateTermMs(curve, term, size), 0);
}

/** Returns the size at which the estimate reaches `ms`, or undefined if it never does. */
export function findSizeAt(curve: Curve, ms: number): number | undefined {
  if (estimateMsAt(curve, MAX_SIZE) < ms) return undefined;
  let [below, above] = [1, MAX_SIZE];
  while (above / below > 1.001) {
    const middle = Math.sqrt(below * above);
    if (estimateMsAt(curve, middle) < ms) below = middle;
    else above = middle;
  }
  return Math.round(Number(above.toPrecision(2)));
}

/** The estimate for a line at some size. */
export interface LineGrowth {
  readonly line: number;
  readonly ms: number;
  readonly degree: number;
}

/** Returns each line's estimate and degree, the most expensive line first. */
export function estimateLines(curve: Curve, size: number): readonly LineGrowth[] {
  const termsByLine = new Map<number, readonly Term[]>();
  for (const term of curve.terms) termsByLine.set(term.line, [...(termsByLine.get(term.line) ?? []), term]);
  return [...termsByLine]
    .map(([line, terms]) => {
      const own = { ...curve, terms };
      return { line, ms: estimateMsAt(own, size), degree: degreeOf(own) };
    })
    .sort((a, b) => b.ms - a.ms);
}

/**
 * Returns the highest degree that accounts for most of the work at a million members. LSET in a loop is quadratic in
 * theory, for example, but linear at any size that a list has in practice.
 */
export function degreeOf(curve: Curve): number {
  const thresholdMs = Math.max(NEGLIGIBLE_MS, estimateMsAt(curve, LARGEST_SIZE) / 2);
  let ms = 0;
  for (const term of curve.terms.toSorted((a, b) => b.degree - a.degree)) {
    ms += estimateTermMs(curve, term, LARGEST_SIZE);
    if (ms >= thresholdMs) return term.degree;
  }
  return 0;
}

export function describeDegree(degree: number): string {
  return ['flat', 'linear', 'quadratic', 'cubic'][degree] ?? 'worse than cubic';
}
