/**
 * Draws a scene as SVG. All bars and lines are in one group whose x axis is time, so the page can zoom by changing a
 * single transform. Labels and symbols are in another group, where they are moved but not stretched.
 */

import { escapeMarkup } from '../../../base/markup/escape.ts';
import { CLIENT_COLOUR_COUNT } from '../../../base/markup/theme.ts';
import { formatDuration } from '../history/format-time.ts';
import { spreadBadgePositions } from './badge.ts';
import { findLabelSpans } from './label.ts';
import {
  barGeometryOf,
  chooseAxisTicks,
  LANE_GROUP_GAP,
  type Layout,
  LEFT_GUTTER,
  layOut,
  MARGIN,
  type PlacedLane,
  RIGHT_PADDING,
  TIME_AXIS_UNITS,
  TOP_PADDING,
  timeToUnits,
  WIDTH,
} from './layout.ts';
import type { Lane, Mark, PictureModel, SkewPoint, ViolationBand } from './scene/mark.ts';

/** The width in pixels of one unit of the time axis, before zooming. */
const PIXELS_PER_UNIT = (WIDTH - LEFT_GUTTER - RIGHT_PADDING) / TIME_AXIS_UNITS;
/** Only this many violations get a badge. The HTML report still lists all of them. */
const MAX_NUMBERED_BADGES = 50;
/** The approximate width of a character in a label, in pixels. */
const CHARACTER_WIDTH = 6.6;
/** The y coordinate of the line below the badges, where their pointers end. */
const BADGE_BOTTOM_Y = 28;

export interface DrawOptions {
  /** Appended to the ids, if a page has several pictures. */
  readonly idSuffix?: string;
  /** The number of badges to show at first. */
  readonly maxBadges: number;
}

/** Returns the content of the `<svg>` element, without its style. */
export function drawTimeline(model: PictureModel, { idSuffix = '', maxBadges }: DrawOptions): string {
  const layout = layOut(model);
  const bars = BAR_DRAW_ORDER.flatMap((kind) => model.marks.filter((mark) => mark.kind === kind));
  const occurrences = model.violationBands.flatMap((band) => [
    band,
    ...band.repeatedSpans.map((span) => ({ ...band, ...span })),
  ]);
  return [
    `<g id="lanes${idSuffix}">${layout.lanes.map(drawLane).join('')}${drawHeadings(layout)}</g>`,
    `<g id="axis${idSuffix}">${drawAxis(model, layout)}</g>`,
    `<clipPath id="clip${idSuffix}"><rect x="${LEFT_GUTTER}" y="0" width="${WIDTH - LEFT_GUTTER - RIGHT_PADDING}" height="${layout.height}"/></clipPath>`,
    `<g clip-path="url(#clip${idSuffix})"><g id="plot${idSuffix}" transform="translate(${LEFT_GUTTER} 0) scale(${PIXELS_PER_UNIT} 1)">`,
    `<g class="bands">${occurrences.map((band) => drawBand(model, layout, band)).join('')}</g>`,
    bars.map((mark) => drawBar(model, layout, mark)).join(''),
    drawMessages(model, layout),
    layout.lanes.map((placed) => drawSkew(model, placed)).join(''),
    occurrences.map((band) => drawOverlapOutline(model, layout, band)).join(''),
    `</g><g id="words${idSuffix}">`,
    findLabelSpans(bars)
      .map((mark) => drawLabel(model, layout, mark))
      .join(''),
    model.marks.map((mark) => drawPoint(model, layout, mark)).join(''),
    drawOverlapLabel(model),
    `</g></g><g id="badges${idSuffix}">${drawBadges(model, maxBadges)}</g>`,
  ].join('\n');
}

/** The order in which bars are drawn: later ones cover earlier ones. */
const BAR_DRAW_ORDER: readonly Mark['kind'][] = [
  'cut',
  'delay',
  'slow',
  'pause',
  'wait',
  'claim',
  'real',
  'work',
  'key',
  'down',
];

function drawLane({ lane, top, height, skewGraphTop }: PlacedLane): string {
  const y = top + (skewGraphTop - top) / 2 + 4;
  const colour = lane.clientIndex < 0 ? '' : ` c${lane.clientIndex % CLIENT_COLOUR_COUNT}`;
  const swatch =
    lane.kind === 'client'
      ? `<rect class="claim${colour}" x="${MARGIN - 8}" y="${top + 12}" width="4" height="${skewGraphTop - top - 22}"/>`
      : '';
  const skew =
    lane.skew.length > 0
      ? `<text class="ahead" x="${MARGIN}" y="${skewGraphTop + 11}">clock ${escapeMarkup(formatSkew(maxClockSkewUs(lane.skew)))}</text>`
      : '';
  return (
    `<rect class="lane ${lane.kind}" x="0" y="${top}" width="${WIDTH}" height="${height}"/>${swatch}` +
    `<text class="name ${lane.kind}" x="${MARGIN}" y="${y}">${drawNameTooltip(lane.name)}${escapeMarkup(shortenName(lane.name))}</text>${skew}`
  );
}

const HEADINGS: Readonly<Record<Lane['kind'], string>> = {
  client: 'Clients',
  link: 'Network',
  instance: 'Redis servers',
};

function drawHeadings({ lanes }: Layout): string {
  return lanes
    .filter(({ lane }, index) => lanes[index - 1]?.lane.kind !== lane.kind)
    .map(({ lane, top }) => `<text class="group" x="${MARGIN}" y="${top - 5}">${HEADINGS[lane.kind]}</text>`)
    .join('');
}

const MAX_NAME_LENGTH = 20;
/** A long name is shortened in the middle, because similar names often differ only at the end. */
const KEPT_CHARS_PER_SIDE = 8;

function shortenName(name: string): string {
  return name.length > MAX_NAME_LENGTH
    ? `${name.slice(0, KEPT_CHARS_PER_SIDE)}…${name.slice(-KEPT_CHARS_PER_SIDE)}`
    : name;
}

/** Returns a tooltip with the full name, if the name is shortened. */
function drawNameTooltip(name: string): string {
  return name.length > MAX_NAME_LENGTH ? `<title>${escapeMarkup(name)}</title>` : '';
}

function drawAxis(model: PictureModel, { height }: Layout): string {
  return chooseAxisTicks(0, model.untilUs)
    .map((us) => {
      const x = toPixels(timeToUnits(model, us));
      return `<line class="tick" x1="${x}" x2="${x}" y1="${TOP_PADDING}" y2="${height}"/><text class="when" x="${x}" y="${TOP_PADDING - 6}">${us / 1e6} s</text>`;
    })
    .join('');
}

function drawBar(model: PictureModel, layout: Layout, mark: Mark): string {
  const placed = layout.lanes[mark.laneIndex];
  if (placed === undefined) return '';
  const [top, height] = barGeometryOf(mark.kind, placed.lane.kind);
  const colour = mark.clientIndex < 0 ? '' : ` c${mark.clientIndex % CLIENT_COLOUR_COUNT}`;
  return `<rect class="m ${mark.kind}${colour}" ${formatSpanAttributes(model, mark)} y="${placed.top + top}" height="${height}"/>`;
}

function formatSpanAttributes(
  model: PictureModel,
  { fromUs, untilUs }: { fromUs: number; untilUs: number },
): string {
  const x = timeToUnits(model, fromUs);
  return `x="${x}" width="${round(timeToUnits(model, untilUs) - x)}"`;
}

function drawBand(model: PictureModel, { height }: Layout, band: ViolationBand): string {
  return `<rect class="m band ${band.verdict}" ${formatSpanAttributes(model, band)} y="${TOP_PADDING}" height="${height - TOP_PADDING}"/>`;
}

/**
 * Outlines the period of an overlap in each holder's lane. The outline doesn't scale with the zoom, so even a brief
 * overlap is visible.
 */
function drawOverlapOutline(model: PictureModel, { lanes }: Layout, band: ViolationBand): string {
  if (!band.isOverlap) return '';
  const frames = band.laneIndexes.flatMap((lane) => lanes[lane] ?? []);
  return frames
    .map(
      ({ top, skewGraphTop }) =>
        `<rect class="m clash ${band.verdict}" ${formatSpanAttributes(model, band)} y="${top}" height="${skewGraphTop - top + 2}"/>`,
    )
    .join('');
}

/** Labels the most severe overlap, right above the clients. */
function drawOverlapLabel(model: PictureModel): string {
  const band = model.violationBands.find(({ isOverlap }) => isOverlap);
  if (band === undefined) return '';
  const x = bandMidpointInUnits(model, band);
  const words = band.guarantee === 'permits' ? 'too many holders' : 'two holders';
  // Keep the arrow above the overlap, and put the text on whichever side has more room.
  const [anchor, dx, label] =
    x > TIME_AXIS_UNITS / 2 ? ['end', '.4em', `${words} ▼`] : ['start', '-.4em', `▼ ${words}`];
  return `<g data-x="${x}" transform="translate(${toPixels(x)} 0)"><text class="overlap ${band.verdict}" text-anchor="${anchor}" dx="${dx}" y="${TOP_PADDING + LANE_GROUP_GAP - 5}">${label}</text></g>`;
}

/**
 * Merges each link's messages into one path for delivered and one for lost messages, so that thousands of them render
 * quickly.
 */
function drawMessages(model: PictureModel, { lanes }: Layout): string {
  const paths = new Map<string, string[]>();
  for (const mark of model.marks) {
    const placed = lanes[mark.laneIndex];
    if (mark.kind !== 'message' || placed === undefined) continue;
    const [above, below] = [placed.top + 1, placed.top + placed.height - 1];
    const [y1, y2] = mark.direction === 'to' ? [above, below] : [below, above];
    const name = `msg c${mark.clientIndex % CLIENT_COLOUR_COUNT}${mark.isLost ? ' lost' : ''}`;
    const path = paths.getOrInsert(`${mark.laneIndex} ${name}`, []);
    const end = mark.isLost ? (y1 + y2) / 2 : y2;
    path.push(`M${timeToUnits(model, mark.fromUs)} ${y1}L${timeToUnits(model, mark.untilUs)} ${end}`);
  }
  return [...paths]
    .map(([name, path]) => `<path class="${name.slice(name.indexOf(' ') + 1)}" d="${path.join('')}"/>`)
    .join('');
}

function drawSkew(model: PictureModel, { lane, skewGraphTop }: PlacedLane): string {
  if (lane.skew.length === 0) return '';
  const max = Math.max(Math.abs(maxClockSkewUs(lane.skew)), 1);
  const middle = skewGraphTop + 8;
  const points = lane.skew.map(
    ({ atUs, aheadUs }) => `${timeToUnits(model, atUs)},${round(middle - (aheadUs / max) * 6)}`,
  );
  return `<line class="zero" x1="0" x2="${TIME_AXIS_UNITS}" y1="${middle}" y2="${middle}"/><polyline class="skew" points="${`0,${middle} ${points.join(' ')}`}"/>`;
}

/**
 * Draws a bar's label, which is hidden if it is wider than its span. The page uses `data-w`, the span's width, to check
 * that again after each zoom.
 */
function drawLabel(model: PictureModel, { lanes }: Layout, mark: Mark): string {
  const placed = lanes[mark.laneIndex];
  if (mark.label === undefined) return '';
  const [top, height] = barGeometryOf(mark.kind, placed?.lane.kind ?? 'client');
  const x = timeToUnits(model, mark.fromUs);
  const room = round(timeToUnits(model, mark.untilUs) - x);
  const { label } = mark;
  const fits = room * PIXELS_PER_UNIT > label.length * CHARACTER_WIDTH + 8;
  const tone = ['claim', 'key', 'down'].includes(mark.kind) ? 'in' : 'in plain';
  const y = (placed?.top ?? 0) + top + Math.min(height, 18) / 2 + (mark.kind === 'claim' ? 2 : 4);
  return `<g data-x="${x}" data-w="${room}" data-n="${label.length}" transform="translate(${toPixels(x)} 0)"${fits ? '' : ' display="none"'}><text class="${tone}" x="5" y="${y}">${escapeMarkup(label)}</text></g>`;
}

/** The SVG paths of the symbols that mark instantaneous events. */
export const GLYPHS = {
  told: 'M-5 -6L5 -6L0 4Z',
  write: 'M-3 -3H3V3H-3Z',
  refused: 'M-4 -4L0 -1L4 -4L5 -3L1 0L5 3L4 4L0 1L-4 4L-5 3L-1 0L-5 -3Z',
  kill: 'M-6 -6L0 -2L6 -6L7 -4L2 0L7 4L6 6L0 2L-6 6L-7 4L-2 0L-7 -4Z',
  other: 'M0 -5L5 0L0 5L-5 0Z',
} as const;

export function glyphOf({ label }: Mark): keyof typeof GLYPHS {
  if (label === 'failed') return 'refused';
  return label === 'told' || label === 'write' || label === 'refused' || label === 'kill' ? label : 'other';
}

function drawPoint(model: PictureModel, { lanes }: Layout, mark: Mark): string {
  const placed = lanes[mark.laneIndex];
  if (placed === undefined || (mark.kind !== 'point' && mark.kind !== 'fault')) return '';
  const x = timeToUnits(model, mark.fromUs);
  const y = placed.top + Math.min(placed.height / 2, 14);
  return `<g data-x="${x}" transform="translate(${toPixels(x)} 0)"><path class="${mark.kind}" transform="translate(0 ${y})" d="${GLYPHS[glyphOf(mark)]}"/></g>`;
}

/**
 * Draws the numbered violation badges side by side, each with a line to the start of its violation. Badges beyond
 * `maxBadges` are hidden until the reader zooms in.
 */
function drawBadges(model: PictureModel, maxBadges: number): string {
  const bands = model.violationBands.slice(0, MAX_NUMBERED_BADGES);
  const starts = bands.map(({ fromUs }) => timeToUnits(model, fromUs));
  const spread = spreadBadgePositions(starts.slice(0, maxBadges).map(toPixels), WIDTH - MARGIN);
  const badges = bands.map(({ verdict }, index) => {
    const start = starts[index] ?? 0;
    const x = round(spread[index] ?? 0);
    const pointer = `<line x1="0" y1="20" x2="${round(toPixels(start) - x)}" y2="${BADGE_BOTTOM_Y}"/>`;
    return `<g class="no ${verdict}" data-x="${start}" transform="translate(${x} 0)"${index < maxBadges ? '' : ' display="none"'}>${pointer}${drawBadge(index)}</g>`;
  });
  return badges.join('');
}

/** Draws the number of a violation in a circle. */
export function drawBadge(index: number): string {
  return `<circle cx="0" cy="12" r="9"/><text x="0" y="16">${index + 1}</text>`;
}

function bandMidpointInUnits(model: PictureModel, { fromUs, untilUs }: ViolationBand): number {
  return timeToUnits(model, (fromUs + untilUs) / 2);
}

function toPixels(units: number): number {
  return round(LEFT_GUTTER + units * PIXELS_PER_UNIT);
}

function round(value: number): number {
  return Math.round(value * 1000) / 1000;
}

/** Returns the clock's largest offset from true time, ahead or behind. */
function maxClockSkewUs(skew: readonly SkewPoint[]): number {
  return skew.reduce((max, { aheadUs }) => (Math.abs(aheadUs) > Math.abs(max) ? aheadUs : max), 0);
}

function formatSkew(aheadUs: number): string {
  return `${aheadUs < 0 ? '−' : '+'}${formatDuration(Math.abs(aheadUs))}`;
}
