/** The elements of a picture before it is drawn: lanes, marks in them, clock skew, and violations. */
import type { Span } from '../../check/facts/span.ts';

/** A horizontal lane: a client, a link or an instance. */
export interface Lane {
  readonly kind: 'client' | 'link' | 'instance';
  readonly name: string;
  /** The number of the client whose colour the lane has; -1 for an instance. */
  readonly client: number;
  /**
   * How far the clock of the lane's machine is ahead of true time, at each change; empty if it always shows true
   * time.
   */
  readonly skew: readonly SkewPoint[];
}

export interface SkewPoint {
  readonly atUs: number;
  readonly aheadUs: number;
}

/**
 * Bars have a length, points do not. A message is a slanted line from the time when it was sent to the time when it
 * arrived.
 */
export type MarkKind =
  | 'wait'
  | 'claim'
  | 'real'
  | 'work'
  | 'pause'
  | 'key'
  | 'down'
  | 'slow'
  | 'cut'
  | 'delay'
  | 'point'
  | 'fault'
  | 'message';

/** One mark in a lane, with the sentence that describes it. */
export interface Mark extends Span {
  readonly kind: MarkKind;
  readonly lane: number;
  /** The number of the client it belongs to, or -1. */
  readonly client: number;
  readonly text: string;
  /** A short label, which is shown in or beside the mark if there is room. */
  readonly label?: string;
  /** For a message: its direction, and whether it was lost. */
  readonly way?: 'to' | 'from';
  readonly isLost?: boolean;
}

/** A violation, drawn as a band across the lanes that it involves. */
export interface Band extends Span {
  readonly lanes: readonly number[];
  readonly promise: string;
  /** A short summary, without exact times. */
  readonly headline: string;
  /** Whether several clients hold a lock that they must not share. */
  readonly isOverlap: boolean;
  /** Later violations of the same guarantee by the same clients. They are drawn, but not listed separately. */
  readonly repeats: readonly Span[];
  readonly verdict: 'inside' | 'outside';
  /** Why it is outside the assumptions, in sentences; empty if it is inside. */
  readonly broken: readonly string[];
}

/** The content of a picture. */
export interface Scene {
  readonly title: string;
  readonly replay: string;
  readonly seed: number;
  readonly lanes: readonly Lane[];
  readonly marks: readonly Mark[];
  /** The most severe first. */
  readonly bands: readonly Band[];
  readonly untilUs: number;
  /** How many marks are not drawn because there are too many. */
  readonly leftOut: number;
}

/** The lane of each name. */
export interface LaneIndex {
  readonly client: ReadonlyMap<string, number>;
  readonly instance: ReadonlyMap<string, number>;
  /** By `client instance`. */
  readonly link: ReadonlyMap<string, number>;
  /** The number of a client, which selects its colour. */
  numberOf(client: string): number;
}

/** Returns a band's headline, and how often the violation occurs if that is more than once. */
export function describeBand({ headline, repeats }: Band): string {
  return repeats.length === 0 ? headline : `${headline} This happens ${repeats.length + 1} times.`;
}
