/** Writes a tool's rules and results in SARIF 2.1.0, the format that GitHub code scanning and other services read. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { VERSION } from '../../base/package-version.ts';

type Severity = 'error' | 'warning';

export interface SarifRule {
  readonly rule: string;
  readonly text: string;
  readonly severity: Severity;
}

export interface SarifDiagnostic {
  readonly rule: string;
  /** A path with forward slashes. */
  readonly file: string;
  readonly line: number;
  readonly column?: number | undefined;
  readonly severity: Severity;
  readonly message: string;
}

export function formatSarif(
  tool: string,
  rules: readonly SarifRule[],
  findings: readonly SarifDiagnostic[],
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
    runs: [{ tool: { driver }, columnKind: 'utf16CodeUnits', results: findings.map(toSarifResult) }],
  };
  return `${JSON.stringify(log, undefined, 2)}\n`;
}

function toSarifResult({ rule, severity, message, file, line, column }: SarifDiagnostic): object {
  // encodeURI leaves `?` and `#`, which would end the path, and `:`, which could be read as a scheme.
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
