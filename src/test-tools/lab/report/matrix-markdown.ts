/** Renders the table of guarantees and libraries as Markdown. */
import { describeFailure, MATRIX_LEGEND, matrixOf } from './matrix.ts';
import type { LibraryTally } from './tally.ts';

/**
 * Renders a Markdown table with one row per guarantee and one column per library. Below it, a numbered list describes
 * the first violation in each failing cell and gives its replay command.
 */
export function matrixMarkdown(tallies: readonly LibraryTally[]): string {
  const rows = matrixOf(tallies);
  const heads = tallies.map(({ library }) => escapeCell(library));
  const failures: string[] = [];
  const lines = rows.map(({ guarantee, cells }) => {
    const shown = cells.map(({ text, outcome, firstFailure }, index) => {
      if (firstFailure === undefined) return text;
      failures.push(
        `${failures.length + 1}. **${heads[index]}, ${guarantee}**, seed ${firstFailure.seed}: ${escapeCell(describeFailure(firstFailure))}${firstFailure.replay === '' ? '' : `\n   \`tidelock lab replay ${firstFailure.replay}\``}`,
      );
      return `${outcome === 'inside' ? `**${text}**` : text} [${failures.length}]`;
    });
    return renderRow([guarantee, ...shown]);
  });
  return [
    renderRow(['guarantee', ...heads]),
    renderRow(['---', ...heads.map(() => '---')]),
    ...lines,
    renderRow(['runs', ...tallies.map(({ runs }) => String(runs))]),
    renderRow(['acquisitions', ...tallies.map(({ acquisitions }) => String(acquisitions))]),
    '',
    MATRIX_LEGEND,
    ...(failures.length > 0 ? ['', ...failures] : []),
    '',
  ].join('\n');
}

function renderRow(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/** Escapes Markdown, because a library's name and error messages may contain any characters. */
function escapeCell(text: string): string {
  return text.replace(/[\\`*_{}[\]<>|#]/g, '\\$&').replace(/\s+/g, ' ');
}
