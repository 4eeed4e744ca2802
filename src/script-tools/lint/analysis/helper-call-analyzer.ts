/**
 * Follows values into the script's own functions. The first pass analyses each function with unknown parameters and records its
 * calls. Each function is then analysed once more, callers first, with the union of the values that it receives (a
 * context-insensitive analysis), so the cost is at most twice that of the first pass.
 */
import type { Report, RuleName } from '../diagnostic/rule.ts';
import type { Call, Expression, FunctionBody, Variable } from '../syntax/tree.ts';
import type { Arguments } from '../value/builtin.ts';
import type { AnalysisSettings, Environment, HelperCalls } from '../value/frame.ts';
import { FALSY, NIL, SOURCE, TYPE, UNKNOWN, union, type Value, withFacts } from '../value/value.ts';
import type { StatementAnalyzer } from './statement.ts';

/**
 * The rules that run in the second pass, because they only depend on values. The other rules also need the order of
 * commands, which the second pass does not see.
 */
const SECOND_PASS_RULES: ReadonlySet<RuleName> = new Set([
  'type-error',
  'never-equal',
  'string-order',
  'always-true',
  'unpack-limit',
  'lost-digits',
  'fraction-argument',
  'flat-list',
  'position-zero',
  'json-round-trip',
  'unescaped-pattern',
]);

export class HelperCallAnalyzer implements HelperCalls {
  /** The script's functions, in the order in which their definitions end, so callees precede their callers. */
  readonly #environmentByFunction = new Map<FunctionBody, Environment>();
  readonly #callsByFunction = new Map<FunctionBody, Map<Call, Arguments>>();
  readonly #stringOrNumberUses = new Map<Variable, Set<Expression>>();

  addFunction(body: FunctionBody, environment: Environment): void {
    this.#environmentByFunction.set(body, environment);
  }

  recordStringOrNumberUse(e: Expression): void {
    if (e.kind !== 'name' || e.variable?.kind !== 'parameter') return;
    this.#stringOrNumberUses.set(e.variable, (this.#stringOrNumberUses.get(e.variable) ?? new Set()).add(e));
  }

  addCall(body: FunctionBody, call: Call, args: Arguments): void {
    this.#callsByFunction.set(body, (this.#callsByFunction.get(body) ?? new Map()).set(call, args));
  }

  /** Runs the second pass. `first` is the analyzer that ran the first pass, with the same `settings`. */
  runSecondPass(first: StatementAnalyzer, settings: AnalysisSettings): void {
    const report: Report = (rule, ...rest) => {
      if (SECOND_PASS_RULES.has(rule)) settings.report(rule, ...rest);
    };
    const second = { ...settings, report, portability: undefined, isFollowingCalls: true };
    for (const body of [...this.#environmentByFunction.keys()].reverse()) {
      const parameters = this.#parametersOf(body);
      const environment = this.#environmentByFunction.get(body) as Environment;
      const matters = (value: Value, i: number): boolean => {
        const parameter = body.parameters[i]!;
        return mayYieldNewDiagnostics(
          value,
          this.#stringOrNumberUses.get(parameter)?.size === parameter.readCount,
        );
      };
      if (parameters.some(matters)) first.reanalyzeFunction({ body, environment, parameters }, second);
    }
  }

  #parametersOf(body: FunctionBody): readonly Value[] {
    const calls = this.#callsByFunction.get(body);
    if (calls === undefined) return [];
    const passed = [...calls.values()];
    // If a function is also stored, passed on or called recursively, it has callers that this analysis hasn't seen.
    const isEscaping = [...calls.keys()].some(
      ({ callee }) => callee.kind !== 'name' || callee.variable?.readCount !== calls.size,
    );
    return body.parameters.map((_, i) => {
      const values = passed.map(({ values, mayHaveMore }) => values[i] ?? (mayHaveMore ? UNKNOWN : NIL));
      return joinParameterValues(isEscaping ? [...values, UNKNOWN] : values);
    });
  }
}

/**
 * Merges the values that callers pass for one parameter. If the values have different types, no type is assumed,
 * because the function may use another parameter to tell which type it received. Constants and missing arguments aren't
 * relied on either: they select branches, and other scripts that share the function may pass different values.
 */
function joinParameterValues(values: readonly Value[]): Value {
  const all = values.reduce(union);
  const { unboundedCommand, jsonState } = all;
  const types = all.types & ~FALSY;
  const isOneType = types === TYPE.string || types === TYPE.number || types === TYPE.table;
  if (!isOneType || values.every(({ constant }) => constant !== undefined))
    return withFacts(UNKNOWN, { unboundedCommand, jsonState });
  return withFacts(all, { likelyTypes: all.likelyTypes & ~TYPE.nil, commandOffset: undefined });
}

/**
 * Whether analysing a function again with this argument could produce new diagnostics. It can't if the argument is a
 * key name or a table that the script built.
 */
function mayYieldNewDiagnostics(value: Value, isOnlyPassedOn: boolean): boolean {
  const { types, sourceBits, table, unboundedCommand, jsonState, fractionLikelihood, magnitude } = value;
  if (unboundedCommand !== undefined || jsonState !== undefined || table !== undefined) return true;
  if (types === UNKNOWN.types || (types & TYPE.table) !== 0) return false;
  if (isOnlyPassedOn) return fractionLikelihood !== undefined || Boolean(magnitude);
  return (types & TYPE.number) !== 0 || (sourceBits & SOURCE.keys) === 0;
}
