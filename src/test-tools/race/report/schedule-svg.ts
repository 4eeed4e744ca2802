/** Draws a schedule as a self-contained SVG, with the same colours as the lab's diagrams. */
import { escapeMarkup } from '../../../base/markup/escape.ts';
import { CLIENT_COLOUR_COUNT, THEME_CSS } from '../../../base/markup/theme.ts';
import type { Row, Table } from './row.ts';
import { columnWidths } from './table-text.ts';

const TOP_MARGIN_PX = 14;
const LEFT_MARGIN_PX = 34;
const ROW_HEIGHT_PX = 26;
const BOX_HEIGHT_PX = 20;
const COLUMN_GAP_PX = 24;
/** The width of one character in the monospace font, in pixels. */
const CHARACTER_WIDTH_PX = 6.7;
const TITLE_CHARACTER_WIDTH_PX = 7.2;
const TITLE_HEIGHT_PX = 18;
const TITLE_WRAP_PATTERN = /.{1,90}(?:\s|$)|\S+/g;
const PADDING_PX = 8;

const COLOUR_RULES = Array.from({ length: CLIENT_COLOUR_COUNT }, (_, at) => `.c${at}{--c:var(--c${at})}`);
const STYLE = `${COLOUR_RULES.join('')}
svg{background:var(--bg);font:11px ui-monospace,Menlo,Consolas,monospace}
text{fill:var(--fg)}.dim{fill:var(--dim)}.mark{fill:var(--dim);text-anchor:end}
.title{font:600 13px system-ui,sans-serif;fill:var(--bad)}.name{font-weight:600;fill:var(--c)}
.life{stroke:var(--c);stroke-opacity:.35}.step{fill:var(--c);fill-opacity:.14;stroke:var(--c);stroke-opacity:.6}
.ends{fill:var(--c);fill-opacity:.3;stroke:var(--c)}.time{stroke:var(--dim);stroke-dasharray:3 3}`;

interface Layout {
  /** The left edge of each caller's column, followed by that of the column of source locations. */
  readonly columnLeftEdges: readonly number[];
  readonly width: number;
}

export function drawSchedule(title: string, table: Table): string {
  const { callers, rows } = table;
  const lines = title.match(TITLE_WRAP_PATTERN) ?? [];
  const layout = layOut(lines, table);
  const headHeight = lines.length * TITLE_HEIGHT_PX;
  const bottom = rowTop(rows.length + 1);
  const height = headHeight + bottom + ROW_HEIGHT_PX + PADDING_PX;
  const columns = callers.map(({ title: name, ending }, column) => {
    const x = layout.columnLeftEdges[column] ?? 0;
    const colour = colourClassOf(column);
    const life = `<line class="life ${colour}" x1="${x + 3}" x2="${x + 3}" y1="${rowTop(1)}" y2="${bottom}"/>`;
    return (
      drawText(name, `name ${colour}`, [x, rowTop(0)]) +
      life +
      (ending && drawBox(ending, `ends ${colour}`, [x, bottom]))
    );
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${layout.width} ${height}" width="${layout.width}" height="${height}" role="img">
<title>${escapeMarkup(title)}</title>
<style>${THEME_CSS}
${STYLE}</style>
${lines.map((line, at) => `<text class="title" x="${PADDING_PX}" y="${20 + at * TITLE_HEIGHT_PX}">${escapeMarkup(line)}</text>`).join('\n')}
<g transform="translate(0 ${headHeight})">
${columns.join('\n')}
${rows.map((row, at) => drawRow(row, rowTop(at + 1), layout)).join('\n')}
</g>
</svg>
`;
}

function layOut(title: readonly string[], table: Table): Layout {
  const columnLeftEdges: number[] = [];
  let left = LEFT_MARGIN_PX;
  const locationWidth = Math.max(0, ...table.rows.map(({ location }) => location.length));
  for (const letters of [...columnWidths(table), locationWidth]) {
    columnLeftEdges.push(left);
    left += textWidth(letters) + COLUMN_GAP_PX;
  }
  const titleWidths = title.map(({ length }) => length * TITLE_CHARACTER_WIDTH_PX + 2 * PADDING_PX);
  return { columnLeftEdges, width: Math.ceil(Math.max(left, ...titleWidths)) };
}

function drawRow(
  { stepLabel, column, text, location }: Row,
  top: number,
  { columnLeftEdges, width }: Layout,
): string {
  const number = drawText(stepLabel, 'mark', [LEFT_MARGIN_PX - PADDING_PX, top]);
  if (column === undefined) {
    const line = `<line class="time" x1="${LEFT_MARGIN_PX}" x2="${width - PADDING_PX}" y1="${top + BOX_HEIGHT_PX}" y2="${top + BOX_HEIGHT_PX}"/>`;
    return number + line + drawText(text, 'dim', [LEFT_MARGIN_PX + 2 * PADDING_PX, top]);
  }
  return (
    number +
    drawBox(text, `step ${colourClassOf(column)}`, [columnLeftEdges[column] ?? 0, top]) +
    drawText(location, 'dim', [columnLeftEdges.at(-1) ?? 0, top])
  );
}

type Point = readonly [x: number, top: number];

function drawText(text: string, style: string, [x, top]: Point): string {
  return `<text class="${style}" x="${x}" y="${top + BOX_HEIGHT_PX / 2 + 4}">${escapeMarkup(text)}</text>`;
}

function drawBox(text: string, style: string, [x, top]: Point): string {
  const frame = `<rect class="${style}" x="${x}" y="${top}" width="${textWidth(text.length)}" height="${BOX_HEIGHT_PX}" rx="3"/>`;
  return frame + drawText(text, '', [x + PADDING_PX, top]);
}

function rowTop(row: number): number {
  return TOP_MARGIN_PX + row * ROW_HEIGHT_PX;
}

function textWidth(letters: number): number {
  return letters * CHARACTER_WIDTH_PX + 2 * PADDING_PX;
}

function colourClassOf(column: number): string {
  return `c${column % CLIENT_COLOUR_COUNT}`;
}
