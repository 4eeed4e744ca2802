/** The output formats of `tidelock lint`, for people, editors and CI. */

import type { RuleName } from '../../script-tools/lint/diagnostic/rule.ts';
import { RULES } from '../../script-tools/lint/rule-table.ts';
import type { FileDiagnostic } from '../../script-tools/project/check/file-diagnostic.ts';
import { formatAnnotation } from './github.ts';
import { formatSarif } from './sarif.ts';

type Formatter = (diagnostics: readonly FileDiagnostic[]) => string;

const JSON_FIELDS = ['file', 'line', 'column', 'severity', 'rule', 'message'];

const FORMATTERS = {
  text: createLineFormatter(
    ({ file, line, column, severity, message, rule }) =>
      `${file}:${line}:${column} ${severity} ${message} (${rule})`,
  ),
  json: (diagnostics) => `${JSON.stringify(diagnostics, JSON_FIELDS, 2)}\n`,
  github: createLineFormatter((diagnostic) => formatAnnotation({ ...diagnostic, title: diagnostic.rule })),
  sarif: formatDiagnosticsAsSarif,
  checkstyle: formatCheckstyle,
} satisfies Readonly<Record<string, Formatter>>;

export type FormatName = keyof typeof FORMATTERS;
export const FORMATS = Object.keys(FORMATTERS) as readonly FormatName[];

export function formatDiagnostics(format: FormatName, diagnostics: readonly FileDiagnostic[]): string {
  return FORMATTERS[format](diagnostics);
}

function createLineFormatter(show: (diagnostic: FileDiagnostic) => string): Formatter {
  return (diagnostics) => diagnostics.map((diagnostic) => `${show(diagnostic)}\n`).join('');
}

/** Checkstyle's XML format, which Jenkins, GitLab, reviewdog and others read. */
function formatCheckstyle(diagnostics: readonly FileDiagnostic[]): string {
  const files = Map.groupBy(diagnostics, ({ file }) => file);
  const errors = (all: readonly FileDiagnostic[]): string =>
    all
      .map(
        ({ line, column, severity, message, rule }) =>
          `    <error line="${line}" column="${column}" severity="${severity}" message="${escapeXml(message)}" source="tidelock.${rule}"/>\n`,
      )
      .join('');
  const text = [...files]
    .map(([file, all]) => `  <file name="${escapeXml(file)}">\n${errors(all)}  </file>\n`)
    .join('');
  return `<?xml version="1.0" encoding="UTF-8"?>\n<checkstyle version="4.3">\n${text}</checkstyle>\n`;
}

function escapeXml(text: string): string {
  return text
    .replace(/[\x00-\x08\x0b\x0c\x0e-\x1f]/g, '?')
    .replace(/[<>&"'\t\r\n]/g, (each) => `&#${each.charCodeAt(0)};`);
}

function formatDiagnosticsAsSarif(diagnostics: readonly FileDiagnostic[]): string {
  const rules = (Object.keys(RULES) as RuleName[]).map((rule) => ({
    rule,
    text: RULES[rule].summary,
    severity: RULES[rule].severity,
  }));
  return formatSarif('tidelock lint', rules, diagnostics);
}
