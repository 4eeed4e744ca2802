/** SARIF 2.1.0, which code scanning of GitHub and others read: what a tool has found, and the rules that it has. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { VERSION } from '../../base/package-version.ts';

type Severity = 'error' | 'warning';

export interface SarifRule {
  readonly rule: string;
  readonly text: string;
  readonly severity: Severity;
}

export interface SarifFinding {
  readonly rule: string;
  /** With slashes. */
  readonly file: string;
  readonly line: number;
  readonly column?: number | undefined;
  readonly severity: Severity;
  readonly message: string;
}

export function sarifOf(
  tool: string,
  rules: readonly SarifRule[],
  findings: readonly SarifFinding[],
): string {
  const driver = {
    name: tool,
    version: VERSION,
    rules: rules.map(({ rule, text, severity }) => ({
      id: rule,
      shortDescription: { text },
      defaultConfiguration: { level: severity },
    })),
  };
  const log = {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver }, columnKind: 'utf16CodeUnits', results: findings.map(resultOf) }],
  };
  return `${JSON.stringify(log, undefined, 2)}\n`;
}

function resultOf({ rule, severity, message, file, line, column }: SarifFinding): object {
  // encodeURI keeps the characters that end a path, and the colon that would make its start a scheme.
  const uri = isAbsolute(file)
    ? pathToFileURL(file).href
    : encodeURI(file).replace(/[?#:]/g, encodeURIComponent);
  const region = { startLine: line, startColumn: column };
  return {
    ruleId: rule,
    level: severity,
    message: { text: message },
    locations: [{ physicalLocation: { artifactLocation: { uri }, region } }],
  };
}
