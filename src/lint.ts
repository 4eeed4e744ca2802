/**
 * `tidelock/lint`: a linter for Redis Lua scripts. It checks a single script or a whole project, without running
 * anything.
 */

export type { Edit, Fix } from './lint/finding/fix.ts';
export type { Rule, RuleName, Severity } from './lint/finding/rule.ts';
export { type Finding, type LintOptions, lintScript } from './lint/lint.ts';
export { RULES } from './lint/rule-table.ts';
export {
  type LintProjectOptions,
  type LintProjectResult,
  lintProject,
} from './project/check/check-project.ts';
export type { FileDiagnostic } from './project/check/file-diagnostic.ts';
export type { FilePlace } from './project/embedded/text.ts';
