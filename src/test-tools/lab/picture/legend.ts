/** The legend of a picture. It lists only what the scene contains, and draws its samples with the picture's own CSS. */
import type { Mark, PictureModel } from './scene/mark.ts';
import { GLYPHS, glyphOf } from './timeline.ts';

/** The size of the small sample drawing next to each legend entry, in pixels. */
export const SWATCH_WIDTH = 24;
export const SWATCH_HEIGHT = 14;

export interface LegendEntry {
  readonly text: string;
  /** The SVG elements of the entry's sample drawing, which must fit into SWATCH_WIDTH by SWATCH_HEIGHT. */
  readonly swatchSvg: string;
  /** A shorter text for small screens. Only the most important entries have one. */
  readonly shortText?: string;
}

interface LegendCandidate extends LegendEntry {
  appearsIn(model: PictureModel): boolean;
}

function drawBarSwatch(classes: string, height = SWATCH_HEIGHT - 2): string {
  return `<rect class="m ${classes}" x="1" y="${(SWATCH_HEIGHT - height) / 2}" width="${SWATCH_WIDTH - 2}" height="${height}"/>`;
}

function hasMarkMatching(matches: (mark: Mark) => boolean): LegendCandidate['appearsIn'] {
  return ({ marks }) => marks.some(matches);
}

function hasMarkOfKind(...kinds: readonly Mark['kind'][]): LegendCandidate['appearsIn'] {
  return hasMarkMatching(({ kind }) => kinds.includes(kind));
}

function createSymbolEntry(
  glyph: keyof typeof GLYPHS,
  kind: 'point' | 'fault',
  text: string,
): LegendCandidate {
  return {
    text,
    swatchSvg: `<path class="${kind}" transform="translate(${SWATCH_WIDTH / 2} ${SWATCH_HEIGHT / 2})" d="${GLYPHS[glyph]}"/>`,
    appearsIn: hasMarkMatching((mark) => mark.kind === kind && glyphOf(mark) === glyph),
  };
}

function createOverlapEntry(verdict: 'inside' | 'outside', text: string): LegendCandidate {
  return {
    text,
    shortText: 'Overlap',
    swatchSvg: drawBarSwatch(`clash ${verdict}`),
    appearsIn: ({ violationBands }) =>
      violationBands.some((band) => band.isOverlap && band.verdict === verdict),
  };
}

const LEGEND_CANDIDATES: readonly LegendCandidate[] = [
  createOverlapEntry('inside', 'Overlap: too many holders'),
  createOverlapEntry('outside', 'Overlap after a broken assumption'),
  {
    text: 'Client believes it holds the lock',
    shortText: 'Holds lock (or key)',
    swatchSvg: drawBarSwatch('claim c0'),
    appearsIn: hasMarkOfKind('claim'),
  },
  {
    text: 'Client works under the lock',
    swatchSvg: drawBarSwatch('claim c0') + drawBarSwatch('work', 4),
    appearsIn: hasMarkOfKind('work'),
  },
  {
    text: "Client's key is on most servers",
    shortText: 'Key on most servers',
    swatchSvg: drawBarSwatch('real', 7),
    appearsIn: hasMarkOfKind('real'),
  },
  {
    text: 'Client waits for the lock',
    shortText: 'Waits for lock',
    swatchSvg: drawBarSwatch('wait c0', 6),
    appearsIn: hasMarkOfKind('wait'),
  },
  {
    text: "Key on a server, in its owner's colour",
    swatchSvg: drawBarSwatch('key c0'),
    appearsIn: hasMarkOfKind('key'),
  },
  {
    text: 'Client is paused',
    shortText: 'Paused',
    swatchSvg: drawBarSwatch('pause'),
    appearsIn: hasMarkOfKind('pause'),
  },
  {
    text: 'Server is down',
    shortText: 'Server down',
    swatchSvg: drawBarSwatch('down'),
    appearsIn: hasMarkOfKind('down'),
  },
  {
    text: 'Network is cut',
    shortText: 'Network cut',
    swatchSvg: drawBarSwatch('cut'),
    appearsIn: hasMarkOfKind('cut'),
  },
  {
    text: 'Network or server is slow',
    shortText: 'Slow',
    swatchSvg: drawBarSwatch('delay'),
    appearsIn: hasMarkOfKind('delay', 'slow'),
  },
  {
    text: 'Request (down) and reply (up)',
    swatchSvg: '<path class="msg c0" d="M5 1L11 13M13 13L19 1"/>',
    appearsIn: hasMarkOfKind('message'),
  },
  {
    text: 'Lost message',
    swatchSvg: '<path class="msg lost" d="M9 1L15 13"/>',
    appearsIn: hasMarkMatching(({ isLost }) => isLost === true),
  },
  {
    text: "Clock's offset from true time",
    swatchSvg: '<path class="skew" d="M1 10H12V4H23"/>',
    appearsIn: ({ lanes }) => lanes.some(({ skew }) => skew.length > 0),
  },
  createSymbolEntry('told', 'point', 'Client learns it lost the lock'),
  createSymbolEntry('write', 'point', 'Write to the resource'),
  createSymbolEntry('refused', 'point', 'Call is refused or fails'),
  createSymbolEntry('other', 'point', 'Client cancels a call or restarts'),
  createSymbolEntry('kill', 'fault', 'Client is killed'),
  createSymbolEntry('other', 'fault', 'Server restart, or another fault'),
];

export function legendOf(model: PictureModel): readonly LegendEntry[] {
  return LEGEND_CANDIDATES.filter(({ appearsIn }) => appearsIn(model));
}
