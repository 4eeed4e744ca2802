/**
 * The vocabulary that rules share. Each rule has a file in `src/lint/rule` with its description, check, messages and fix, and a
 * row in `src/lint/rule-table.ts`.
 */
import type { Fix } from './fix.ts';

/** An error fails when its line runs. A warning runs, but probably not as intended. */
export type Severity = 'error' | 'warning';

/** The description of a rule. */
export interface Rule {
  readonly severity: Severity;
  /** A one-line description of the rule. */
  readonly summary: string;
  /** The rule is off unless you turn it on. */
  readonly isOptional?: true;
}

export const error = (summary: string): Rule => ({ severity: 'error', summary });
export const warning = (summary: string): Rule => ({ severity: 'warning', summary });
export const optional = (summary: string): Rule => ({ ...warning(summary), isOptional: true });

/** The name of a rule. */
export type RuleName =
  | 'syntax'
  | 'first-line'
  | 'library'
  | 'unknown-global'
  | 'global-write'
  | 'unknown-function'
  | 'type-error'
  | 'unknown-command'
  | 'not-in-script'
  | 'command-arguments'
  | 'too-new'
  | 'refused-by-target'
  | 'refused-key'
  | 'write-in-readonly'
  | 'endless-loop'
  | 'not-checked'
  | 'byte-order-mark'
  | 'differs-on-target'
  | 'undeclared-key'
  | 'value-in-keys'
  | 'missing-argument'
  | 'unused-position'
  | 'never-equal'
  | 'string-order'
  | 'always-true'
  | 'lost-in-reply'
  | 'fraction-argument'
  | 'lost-digits'
  | 'position-zero'
  | 'flat-list'
  | 'unpack-limit'
  | 'empty-list'
  | 'empty-range'
  | 'unused-result'
  | 'missing-key'
  | 'missing-field'
  | 'one-reply'
  | 'id-as-number'
  | 'json-null'
  | 'json-round-trip'
  | 'empty-object'
  | 'lost-error'
  | 'lost-expiry'
  | 'no-expiry'
  | 'persistent-key'
  | 'slow-command'
  | 'unfamiliar-command'
  | 'whole-collection'
  | 'unused-local'
  | 'unreachable'
  | 'debugging';

/** Machine-readable facts about a diagnostic. Code reads these; only people read the message. */
export interface Details {
  /** Diagnostics of one rule with the same cause are shown once, with a count. */
  readonly cause?: string | undefined;
  /** The variable or function concerned, or the token at a syntax error. */
  readonly name?: string | undefined;
  /** The name is a feature that scripts lack, such as `print`, so other code is unlikely to declare it. */
  readonly isKnownMistake?: boolean | undefined;
  /** The script does not compile, so no other rule has run. */
  readonly isFatal?: boolean | undefined;
  readonly fix?: Fix | undefined;
}

/** Records a diagnostic at an offset in the script. */
export type Report = (rule: RuleName, at: number, message: string, details?: Details) => void;
