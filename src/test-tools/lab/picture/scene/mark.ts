/** The elements of a picture before it is drawn: lanes, marks in them, clock skew, and violations. */
import type { Span } from '../../check/facts/span.ts';

/** A row of the picture. It shows a client, a server, or the network link between the two. */
export interface Lane {
  readonly kind: 'client' | 'link' | 'instance';
  readonly name: string;
  /** The index of the client, which selects the lane's colour; -1 for a server. */
  readonly clientIndex: number;
  /**
   * How far this machine's clock is ahead of true time, sampled at each change. Empty if the clock is never changed.
   */
  readonly skew: readonly SkewPoint[];
}

export interface SkewPoint {
  readonly atUs: number;
  readonly aheadUs: number;
}

/**
 * The kinds of marks. `point` and `fault` are symbols, `message` is a slanted line from sending to arrival, and the
 * rest are bars.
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
  readonly laneIndex: number;
  /** The index of the client that the mark belongs to, or -1 if there is none. */
  readonly clientIndex: number;
  readonly text: string;
  /** A short label, which is shown in or beside the mark if there is room. */
  readonly label?: string;
  /** For a message: its direction, and whether it was lost. */
  readonly direction?: 'to' | 'from';
  readonly isLost?: boolean;
}

/** A violation, drawn as a band across the lanes that it involves. */
export interface ViolationBand extends Span {
  readonly laneIndexes: readonly number[];
  readonly guarantee: string;
  /** A short summary, without exact times. */
  readonly headline: string;
  /** Whether several clients hold a lock that they must not share. */
  readonly isOverlap: boolean;
  /** Later violations of the same guarantee by the same clients. They are drawn, but not listed separately. */
  readonly repeatedSpans: readonly Span[];
  readonly verdict: 'inside' | 'outside';
  /**
   * Sentences that describe the assumptions that were broken before the violation. Empty if none was broken, which
   * makes the violation a bug.
   */
  readonly brokenAssumptions: readonly string[];
}

/** The content of a picture. */
export interface PictureModel {
  readonly title: string;
  readonly replayToken: string;
  readonly seed: number;
  readonly lanes: readonly Lane[];
  readonly marks: readonly Mark[];
  /** The violations, most severe first. */
  readonly violationBands: readonly ViolationBand[];
  readonly untilUs: number;
  /** The number of marks that were dropped because the run has too many. */
  readonly omittedMarkCount: number;
}

/** Maps the ids of clients, servers and links to lane indices. */
export interface LaneLookup {
  readonly byClient: ReadonlyMap<string, number>;
  readonly byInstance: ReadonlyMap<string, number>;
  /** Keyed by the client's id and the server's id, separated by a space. */
  readonly byLink: ReadonlyMap<string, number>;
  /** Returns the index of a client, which selects its colour. */
  clientIndexOf(client: string): number;
}

/** Returns a band's headline, and how often the violation occurs if that is more than once. */
export function describeBand({ headline, repeatedSpans }: ViolationBand): string {
  return repeatedSpans.length === 0
    ? headline
    : `${headline} This happens ${repeatedSpans.length + 1} times.`;
}
