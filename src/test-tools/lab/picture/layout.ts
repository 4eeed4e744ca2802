/**
 * The layout of a picture. Vertical positions are in pixels. Horizontal positions are in units of one thousandth of the
 * run.
 */
import type { Lane, Mark, PictureModel } from './scene/mark.ts';

/** The width of the whole run in horizontal layout units, regardless of its duration and the zoom level. */
export const TIME_AXIS_UNITS = 1000;
export const LEFT_GUTTER = 140;
export const WIDTH = 880;
export const RIGHT_PADDING = 24;
/** Space left of the text, and around a standalone picture. */
export const MARGIN = 12;
/** Space above the lanes, for the violation badges and the time axis. */
export const TOP_PADDING = 48;
const BOTTOM_PADDING = 10;
/** Space above each group of lanes, for its heading. */
export const LANE_GROUP_GAP = 22;
const SKEW_GRAPH_HEIGHT = 16;

const LANE_HEIGHTS: Readonly<Record<Lane['kind'], number>> = { client: 40, link: 15, instance: 26 };

/** A lane with its position. */
export interface PlacedLane {
  readonly lane: Lane;
  readonly top: number;
  readonly height: number;
  /** The top of the clock skew graph, or the bottom of the lane if there is no such graph. */
  readonly skewGraphTop: number;
}

/** The lanes from top to bottom, and the height of the picture. */
export interface Layout {
  readonly lanes: readonly PlacedLane[];
  readonly height: number;
}

export function layOut(model: PictureModel): Layout {
  let top = TOP_PADDING;
  let last: Lane['kind'] | undefined;
  const lanes = model.lanes.map((lane) => {
    if (last !== lane.kind) top += LANE_GROUP_GAP;
    last = lane.kind;
    const bare = LANE_HEIGHTS[lane.kind];
    const height = bare + (lane.skew.length > 0 ? SKEW_GRAPH_HEIGHT : 0);
    const placed = { lane, top, height, skewGraphTop: top + bare };
    top += height + 2;
    return placed;
  });
  return { lanes, height: top + BOTTOM_PADDING };
}

/** Converts a time to a horizontal position in units, rounded to three decimal places. */
export function timeToUnits(model: PictureModel, us: number): number {
  return Math.round((us / model.untilUs) * TIME_AXIS_UNITS * 1000) / 1000;
}

/** Returns a bar's offset from the top of its lane, and its height, in pixels. */
export function barGeometryOf(
  kind: Mark['kind'],
  lane: Lane['kind'],
): readonly [top: number, height: number] {
  if (lane === 'link') return [3, LANE_HEIGHTS.link - 6];
  if (lane === 'instance') return kind === 'key' ? [4, 18] : [1, LANE_HEIGHTS.instance - 2];
  return CLIENT_BAR_GEOMETRY[kind] ?? [1, LANE_HEIGHTS.client - 2];
}

const CLIENT_BAR_GEOMETRY: Partial<Readonly<Record<Mark['kind'], readonly [number, number]>>> = {
  wait: [11, 6],
  claim: [5, 18],
  work: [18, 4],
  real: [27, 7],
};

/** Chooses the times of the axis ticks: about ten at most, in steps of 1, 2 or 5 times a power of ten. */
export function chooseAxisTicks(fromUs: number, untilUs: number): readonly number[] {
  const rough = Math.max(1, (untilUs - fromUs) / 10);
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = power * ([1, 2, 5, 10].find((factor) => factor * power >= rough) ?? 10);
  const found: number[] = [];
  for (let at = Math.ceil(fromUs / step) * step; at <= untilUs; at += step) found.push(at);
  return found;
}
