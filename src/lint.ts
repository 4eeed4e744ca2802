/**
 * `tidelock/lint`: a linter for Redis Lua scripts. It checks a single script or a whole project, without running
 * anything.
 */

export type { Edit, Fix } from './script-tools/lint/diagnostic/fix.ts';
export type { Rule, RuleName, Severity } from './script-tools/lint/diagnostic/rule.ts';
export { type Finding, type LintOptions, lintScript } from './script-tools/lint/lint.ts';
export { RULES } from './script-tools/lint/rule-table.ts';
export {
  type LintProjectOptions,
  type LintProjectResult,
  lintProject,
} from './script-tools/project/check/check-project.ts';
export type { FileDiagnostic } from './script-tools/project/check/file-diagnostic.ts';
export type { FilePlace } from './script-tools/project/embedded/source/file-position.ts';
