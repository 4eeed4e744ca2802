/** Findings as text, for people, editors and CI. */

import { RULES, type RuleName } from '../../lint/finding/rule.ts';
import type { FileFinding } from '../../project/check/file-finding.ts';
import { annotationOf } from './github.ts';
import { sarifOf } from './sarif.ts';

type Format = (findings: readonly FileFinding[]) => string;

const FORMAT_OF = {
  text: lines(
    ({ file, line, column, severity, message, rule }) =>
      `${file}:${line}:${column} ${severity} ${message} (${rule})`,
  ),
  json: (findings) => `${JSON.stringify(findings, undefined, 2)}\n`,
  github: lines((finding) => annotationOf({ ...finding, title: finding.rule })),
  sarif,
  checkstyle,
} satisfies Readonly<Record<string, Format>>;

export type FormatName = keyof typeof FORMAT_OF;
export const FORMATS = Object.keys(FORMAT_OF) as readonly FormatName[];

export function formatFindings(format: FormatName, findings: readonly FileFinding[]): string {
  return FORMAT_OF[format](findings);
}

function lines(show: (finding: FileFinding) => string): Format {
  return (findings) => findings.map((finding) => `${show(finding)}\n`).join('');
}

/** The XML of Checkstyle, which Jenkins, GitLab, reviewdog and others read. */
function checkstyle(findings: readonly FileFinding[]): string {
  const files = new Map<string, FileFinding[]>();
  for (const finding of findings) files.set(finding.file, [...(files.get(finding.file) ?? []), finding]);
  const errors = (all: readonly FileFinding[]): string =>
    all
      .map(
        ({ line, column, severity, message, rule }) =>
          `    <error line="${line}" column="${column}" severity="${severity}" message="${inXml(message)}" source="tidelock.${rule}"/>\n`,
      )
      .join('');
  const text = [...files]
    .map(([file, all]) => `  <file name="${inXml(file)}">\n${errors(all)}  </file>\n`)
    .join('');
  return `<?xml version="1.0" encoding="UTF-8"?>\n<checkstyle version="4.3">\n${text}</checkstyle>\n`;
}

function inXml(text: string): string {
  return text
    .replace(/[\x00-\x08\x0b\x0c\x0e-\x1f]/g, '?')
    .replace(/[<>&"'\t\r\n]/g, (each) => `&#${each.charCodeAt(0)};`);
}

function sarif(findings: readonly FileFinding[]): string {
  const rules = (Object.keys(RULES) as RuleName[]).map((rule) => ({
    rule,
    text: RULES[rule].summary,
    severity: RULES[rule].severity,
  }));
  return sarifOf('tidelock lint', rules, findings);
}
