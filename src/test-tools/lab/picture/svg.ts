/**
 * Renders a scene as a standalone SVG file: a caption with the violations, the timeline, and a legend. A browser shrinks
 * the image to fit a phone, so a media query then swaps the caption and legend for shorter ones in larger type.
 */

import { escapeMarkup } from '../../../base/markup/escape.ts';
import { THEME_CSS } from '../../../base/markup/theme.ts';
import { layOut, MARGIN, WIDTH } from './layout.ts';
import { type LegendEntry, legendOf, SWATCH_HEIGHT, SWATCH_WIDTH } from './legend.ts';
import { describeBand, type Mark, type PictureModel } from './scene/mark.ts';
import { DRAWING_CSS, SMALL_SCREEN_CSS } from './style.ts';
import { drawBadge, drawTimeline } from './timeline.ts';

/** The caption lists this many violations, and counts the rest. */
const MAX_LISTED_VIOLATIONS = 5;
const MAX_LISTED_FAULTS = 3;
const FAULT_KINDS: ReadonlySet<Mark['kind']> = new Set(['cut', 'delay', 'slow', 'pause', 'down', 'fault']);
const LINE_HEIGHT = 22;
/** The caption and legend for small screens are scaled up by this factor, to offset the browser shrinking the image. */
const SMALL_SCREEN_SCALE = 2;
/** The number of characters in a line of the caption, at normal size. */
const CAPTION_LINE_CHARS = 114;
const LEGEND_COLUMNS = 3;
const SMALL_SCREEN_LEGEND_COLUMNS = 2;

/** SVG elements that start at y = 0, and their height. */
interface SvgBlock {
  readonly markup: string;
  readonly height: number;
}

/** Renders a run as an SVG image, for example for a README. */
export function renderSvg(model: PictureModel): string {
  const entries = legendOf(model);
  const briefEntries = entries.flatMap(({ shortText, swatchSvg }) =>
    shortText === undefined ? [] : { text: shortText, swatchSvg },
  );
  const blocks = [
    combineResponsiveBlocks(renderCaption(model), renderSmallScreenCaption(model)),
    { markup: drawTimeline(model, { maxBadges: MAX_LISTED_VIOLATIONS }), height: layOut(model).height },
    combineResponsiveBlocks(
      renderLegend(entries, LEGEND_COLUMNS, WIDTH),
      renderLegend(briefEntries, SMALL_SCREEN_LEGEND_COLUMNS, WIDTH / SMALL_SCREEN_SCALE),
    ),
  ];
  let height = MARGIN;
  const body = blocks.map((block) => {
    const top = height;
    height += block.height;
    return `<g transform="translate(0 ${top})">${block.markup}</g>`;
  });
  height += MARGIN;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="img">
<title>${escapeMarkup(`${model.title}, seed ${model.seed}`)}</title>
<desc>${escapeMarkup(worstHeadlineOf(model))}${model.replayToken === '' ? '' : ` Replay token: ${escapeMarkup(model.replayToken)}`}</desc>
<style>${THEME_CSS}\n${DRAWING_CSS}\n${SMALL_SCREEN_CSS}</style>
${body.join('\n')}
</svg>
`;
}

function combineResponsiveBlocks(wide: SvgBlock, small: SvgBlock): SvgBlock {
  return {
    markup: `<g class="wide">${wide.markup}</g><g class="small" transform="scale(${SMALL_SCREEN_SCALE})">${small.markup}</g>`,
    height: Math.max(wide.height, small.height * SMALL_SCREEN_SCALE),
  };
}

function worstHeadlineOf({ violationBands: [worst] }: PictureModel): string {
  return worst?.headline ?? 'No guarantee was violated.';
}

/** Describes the first faults that the lab injected, since they usually explain the violation. */
function formatFaultLines({ marks }: PictureModel): readonly string[] {
  const faults = marks.filter(({ kind }) => FAULT_KINDS.has(kind)).sort((a, b) => a.fromUs - b.fromUs);
  const sentences = faults.slice(0, MAX_LISTED_FAULTS).map((mark) => mark.text);
  if (faults.length > MAX_LISTED_FAULTS) sentences.push(`…and ${faults.length - MAX_LISTED_FAULTS} more.`);
  return sentences.length === 0 ? [] : wrapText(`Faults: ${sentences.join(' ')}`, CAPTION_LINE_CHARS);
}

function renderCaption(model: PictureModel): SvgBlock {
  const { title, seed, violationBands } = model;
  const rows = [renderText('heading', MARGIN, `A simulated run of ${title} (seed ${seed})`)];
  rows.push(...formatFaultLines(model).map((line) => renderText('faults', MARGIN, line)));
  const indent = MARGIN + SWATCH_WIDTH + 2;
  for (const [index, band] of violationBands.slice(0, MAX_LISTED_VIOLATIONS).entries()) {
    const { verdict } = band;
    const note = verdict === 'outside' ? ' An assumption was broken first.' : '';
    const badge = `<g class="no ${verdict}" transform="translate(${MARGIN + 9} -2)">${drawBadge(index)}</g>`;
    const lines = wrapText(describeBand(band) + note, CAPTION_LINE_CHARS);
    rows.push(...lines.map((line, row) => (row === 0 ? badge : '') + renderText('say', indent, line)));
  }
  if (violationBands.length === 0) rows.push(renderText('say', MARGIN, 'No guarantee was violated.'));
  if (violationBands.length > MAX_LISTED_VIOLATIONS)
    rows.push(renderText('say', indent, `…and ${violationBands.length - MAX_LISTED_VIOLATIONS} more.`));
  return stackRows(rows, LINE_HEIGHT);
}

function renderSmallScreenCaption(model: PictureModel): SvgBlock {
  const lines = wrapText(
    `${model.title}: ${worstHeadlineOf(model)}`,
    CAPTION_LINE_CHARS / SMALL_SCREEN_SCALE - 9,
  );
  return stackRows(
    lines.map((line) => renderText('heading', MARGIN / SMALL_SCREEN_SCALE, line)),
    LINE_HEIGHT - 2,
  );
}

function renderLegend(entries: readonly LegendEntry[], columns: number, width: number): SvgBlock {
  const rows: string[] = [];
  for (const [index, { swatchSvg, text: label }] of entries.entries()) {
    const row = Math.floor(index / columns);
    const x = Math.round(MARGIN + ((index % columns) * (width - MARGIN)) / columns);
    rows[row] =
      `${rows[row] ?? ''}<g transform="translate(${x} 3)">${swatchSvg}</g>${renderText('note', x + SWATCH_WIDTH + 8, label)}`;
  }
  return stackRows(rows, SWATCH_HEIGHT + 5);
}

function renderText(className: string, x: number, content: string): string {
  return `<text class="${className}" x="${x}" y="${SWATCH_HEIGHT}">${escapeMarkup(content)}</text>`;
}

function stackRows(rows: readonly string[], rowHeight: number): SvgBlock {
  return {
    markup: rows
      .map((row, index) => `<g transform="translate(0 ${index * rowHeight})">${row}</g>`)
      .join('\n'),
    height: rows.length * rowHeight,
  };
}

function wrapText(sentence: string, length: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of sentence.split(' ')) {
    if (line !== '' && line.length + word.length >= length) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? word : ` ${word}`;
  }
  return [...lines, line];
}
