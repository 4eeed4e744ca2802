/**
 * Renders the table of guarantees and libraries as a self-contained HTML page. Cells with a violation expand to show
 * it.
 */
import { escapeMarkup } from '../../../base/markup/escape.ts';
import { THEME_CSS } from '../../../base/markup/theme.ts';
import { formatCount } from '../story/count.ts';
import { type Cell, describeFailure, MATRIX_LEGEND, type MatrixRow, matrixOf } from './matrix.ts';
import type { LibraryTally } from './tally.ts';

const STYLE = `*{box-sizing:border-box}
body{margin:0 auto;max-width:1480px;padding:28px 28px 64px;background:var(--bg);color:var(--fg);font:15px/1.5 system-ui,sans-serif}
h1{font-size:22px;margin:0 0 4px}p{color:var(--dim);margin:0 0 18px}
.wide{overflow-x:auto;border:1px solid var(--line);border-radius:10px}
table{border-collapse:collapse;width:100%}
th,td{padding:9px 12px;text-align:left;vertical-align:top;border-bottom:1px solid var(--line)}
thead th{background:var(--alt);font-weight:600;white-space:nowrap}
thead small,tbody small{display:block;color:var(--dim);font-weight:400;font-size:12.5px}
tbody th{font-weight:600;min-width:190px}
tbody tr:last-child>*{border-bottom:0}
.kept{color:var(--real)}.inside{color:var(--bad);font-weight:600}.outside,.undecided{color:var(--warn)}.unpromised{color:var(--dim)}
details{max-width:340px}summary{cursor:pointer}
details div{color:var(--fg);font-weight:400;font-size:13px;margin-top:6px;overflow-wrap:anywhere}
code{display:block;margin-top:4px;color:var(--dim);font-size:12px;max-height:90px;overflow:auto;user-select:all}
:focus-visible{outline:2px solid var(--c0);outline-offset:2px}`;

/**
 * Renders a self-contained HTML page with a table of guarantees by library.
 *
 * @example
 * ```ts
 * writeFileSync('matrix.html', matrixHtml(results.map((result) => result.tally)));
 * ```
 */
export function matrixHtml(tallies: readonly LibraryTally[]): string {
  const heads = tallies.map(
    ({ library, runs, acquisitions }) =>
      `<th scope="col">${escapeMarkup(library)}<small>${formatCount(runs, 'run')}, ${formatCount(acquisitions, 'acquisition')}</small></th>`,
  );
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Lock libraries and their guarantees</title>
<style>${THEME_CSS}
${STYLE}</style>
</head>
<body>
<h1>Lock libraries and their guarantees</h1>
<p>${MATRIX_LEGEND} Click a result to see the first run that shows it.</p>
<div class="wide"><table>
<thead><tr><th scope="col">guarantee</th>${heads.join('')}</tr></thead>
<tbody>
${matrixOf(tallies).map(renderRow).join('\n')}
</tbody>
</table></div>
</body>
</html>
`;
}

function renderRow({ guarantee, description, cells }: MatrixRow): string {
  return `<tr><th scope="row">${guarantee}<small>${escapeMarkup(description)}</small></th>${cells.map(renderCell).join('')}</tr>`;
}

function renderCell({ outcome, text, firstFailure }: Cell): string {
  if (firstFailure === undefined) return `<td class="${outcome}">${text}</td>`;
  const replay =
    firstFailure.replay === ''
      ? `seed ${firstFailure.seed}`
      : `tidelock lab replay ${escapeMarkup(firstFailure.replay)}`;
  return `<td class="${outcome}"><details><summary>${text}</summary><div>${escapeMarkup(describeFailure(firstFailure))}<code>${replay}</code></div></details></td>`;
}
