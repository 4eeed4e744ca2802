/**
 * Abstract interpretation of statements: walks through a script in order, and tracks the possible values of each
 * variable. Where branches join, their values are merged. A variable that a loop assigns is unknown inside and after
 * the loop.
 */

import { reportEndlessLoop } from '../rule/endless-loop.ts';
import { checkGlobalWrite, reportTableWrite } from '../rule/global-write.ts';
import { checkLostInReply } from '../rule/lost-in-reply.ts';
import { reportMissingIterator } from '../rule/type-error.ts';
import { lengthOperandOf } from '../rule/unpack-limit.ts';
import { reportUnreachable } from '../rule/unreachable.ts';
import type {
  Assignment,
  Block,
  Expression,
  FunctionBody,
  If,
  Local,
  Loop,
  Statement,
  Variable,
} from '../syntax/tree.ts';
import { walk } from '../syntax/walk.ts';
import type { AnalysisSettings, Environment, Frame, HelperFunction } from '../value/frame.ts';
import {
  type ArgumentUsage,
  type FunctionSummary,
  firstValue,
  fractionLikelihoodOf,
  isComputed,
  NIL,
  NUMBER,
  ofType,
  REPLY_FORM_BY_FIELD,
  replyFormOf,
  TABLE,
  TYPE,
  UNKNOWN,
  union,
  type Value,
  withFacts,
} from '../value/value.ts';
import { joinEnvironments } from './condition.ts';
import { isRedundantLengthTest } from './defensive-test.ts';
import { ExpressionAnalyzer } from './expression.ts';
import { argumentTableValue, createUsage } from './global-name.ts';

interface LoopValues {
  readonly values: readonly Value[];
  /** The command whose unbounded reply the loop iterates over. */
  readonly growsWith?: string | undefined;
}

const NO_LOOP_VALUES: LoopValues = { values: [] };

function hasBreak(block: Block): boolean {
  let isFound = false;
  walk(block, ({ kind }) => {
    isFound ||= kind === 'break';
  });
  return isFound;
}

export class StatementAnalyzer {
  readonly #settings: AnalysisSettings;
  readonly #expressions: ExpressionAnalyzer;
  /**
   * The enclosing loops, innermost last. Each records whether it contains a `break`, and whether it contains a `return`
   * or `error`.
   */
  #loops: { hasBreak: boolean; hasExit: boolean }[] = [];
  /**
   * Records how the script uses KEYS and ARGV, and how each registered function uses its keys and arguments parameters.
   */
  readonly argumentUsages: ArgumentUsage[];

  constructor(settings: AnalysisSettings, main: Frame) {
    this.#settings = settings;
    this.#expressions = new ExpressionAnalyzer(settings, main, (body) =>
      this.#analyzeFunction(body, undefined),
    );
    this.argumentUsages = [this.#expressions.globalNames.keysUsage, this.#expressions.globalNames.argvUsage];
  }

  get missingMemberReads(): ReadonlyMap<Expression, string> {
    return this.#expressions.globalNames.missingMemberReads;
  }

  /** Analyses a function of this script again, with known parameters. */
  reanalyzeFunction({ body, environment, parameters }: HelperFunction, settings: AnalysisSettings): void {
    const frame = {
      globals: settings.globals,
      returnsReply: false,
      isReadonly: false,
      returnValue: undefined,
      firstWriteCommand: undefined,
    };
    const second = new StatementAnalyzer(settings, frame);
    second.#expressions.localFunctions = this.#expressions.localFunctions;
    second.#expressions.environment = environment;
    second.#setVariables(body.parameters, parameters);
    second.analyzeBlock(body.block);
  }

  /** Analyses a block, then drops its local variables. Returns whether the code after the block is reachable. */
  analyzeBlock(block: Block): boolean {
    const before = this.#expressions.environment;
    const isOpen = this.#expressions.missingKeys.withinBlock(() => this.#analyzeStatements(block));
    const after = this.#expressions.environment;
    if (after.size > before.size)
      this.#expressions.environment = new Map([...after].filter(([variable]) => before.has(variable)));
    return isOpen;
  }

  #analyzeStatements({ statements }: Block): boolean {
    for (const [i, statement] of statements.entries()) {
      if (this.#analyzeStatement(statement)) continue;
      const next = statements[i + 1];
      if (next !== undefined) reportUnreachable(next.at, this.#settings.report);
      return false;
    }
    return true;
  }

  #analyzeStatement(statement: Statement): boolean {
    switch (statement.kind) {
      case 'local':
        return this.#analyzeLocal(statement);
      case 'function':
        return this.#analyzeLocalFunction(statement.variable, statement.body);
      case 'assignment':
        return this.#analyzeAssignment(statement);
      case 'call':
        return this.#analyzeCallStatement(statement.call);
      case 'do':
        return this.analyzeBlock(statement.block);
      case 'if':
        return this.#analyzeIf(statement);
      case 'return':
        return this.#analyzeReturn(statement.values);
      case 'break': {
        const loop = this.#loops.at(-1);
        if (loop !== undefined) loop.hasBreak = true;
        return false;
      }
      case 'numbers':
        return this.#expressions.discardingLengthChecks(() => this.#analyzeLoop(statement));
      default:
        return this.#analyzeLoop(statement);
    }
  }

  #setVariable(variable: Variable, value: Value, at = variable.at): void {
    const known = variable.isAssignedInClosure ? UNKNOWN : firstValue(value);
    this.#settings.onVariable?.(at, known);
    const expressions = this.#expressions;
    if (known.types === TYPE.function && variable.assignmentOffsets.length === 0)
      expressions.localFunctions.set(variable, known);
    else expressions.environment = new Map(expressions.environment).set(variable, known);
  }

  #setVariables(variables: readonly Variable[], values: readonly Value[]): void {
    for (const [i, variable] of variables.entries()) this.#setVariable(variable, values[i] ?? UNKNOWN);
  }

  /**
   * Evaluates the right side of an assignment, giving one value per target. Missing values are nil, or unknown if the
   * last expression may yield more values.
   */
  #evaluateAssignedValues(expressions: readonly Expression[], targets: readonly unknown[]): readonly Value[] {
    const { values, mayHaveMore } = this.#expressions.evaluateList(expressions);
    return targets.map((_, i) => values[i] ?? (mayHaveMore ? UNKNOWN : NIL));
  }

  #analyzeLocal({ variables, values }: Local): boolean {
    this.#setVariables(variables, this.#evaluateAssignedValues(values, variables));
    return true;
  }

  #analyzeLocalFunction(variable: Variable, body: FunctionBody): boolean {
    this.#setVariable(variable, ofType(TYPE.function));
    this.#setVariable(
      variable,
      ofType(TYPE.function, { functionSummary: this.#analyzeFunction(body, variable) }),
    );
    return true;
  }

  #analyzeAssignment({ targets, values }: Assignment): boolean {
    const spread = this.#evaluateAssignedValues(values, targets);
    targets.forEach((target, i) => {
      if (target.kind === 'name') this.#assignName(target, spread[i]!);
      else if (target.kind === 'index') this.#assignField(target, spread[i]!);
    });
    return true;
  }

  #assignName({ variable, name, at }: Extract<Expression, { kind: 'name' }>, value: Value): void {
    if (variable !== undefined) this.#setVariable(variable, value, at);
    else checkGlobalWrite(name, at, this.#settings);
  }

  #assignField({ object, key, at }: Extract<Expression, { kind: 'index' }>, value: Value): void {
    const table = this.#expressions.evaluate(object);
    this.#expressions.evaluate(key);
    if (key.kind === 'binary' || key.kind === 'name') this.#expressions.growingArrays.recordAppend(object);
    if (table.table?.kind === 'library') reportTableWrite(table.table.name, at, this.#settings.report);
    else if (object.kind !== 'name' || object.variable === undefined) return;
    else if (key.kind === 'string' && REPLY_FORM_BY_FIELD.has(key.value))
      this.#setVariable(
        object.variable,
        withFacts(table, { table: undefined, replyFormBits: REPLY_FORM_BY_FIELD.get(key.value) }),
        object.at,
      );
    else if (table.table !== undefined)
      this.#setVariable(
        object.variable,
        withFacts(TABLE, { replyFormBits: replyFormOf(table), unboundedCommand: table.unboundedCommand }),
        object.at,
      );
    else if ((table.isComputed === true || table.parameter !== undefined) && !isComputed(value))
      this.#setVariable(
        object.variable,
        withFacts(table, { isComputed: undefined, parameter: undefined }),
        object.at,
      );
  }

  /** Analyses a call statement. The code after `error(…)` is unreachable. */
  #analyzeCallStatement(call: Expression): boolean {
    this.#expressions.evaluate(call);
    const isError = call.kind === 'call' && call.callee.kind === 'name' && call.callee.name === 'error';
    if (!isError || call.callee.variable !== undefined) return true;
    this.#markLoopsExitable();
    return false;
  }

  #markLoopsExitable(): void {
    for (const loop of this.#loops) loop.hasExit = true;
  }

  #analyzeIf(statement: If): boolean {
    const { clauses, elseBlock } = statement;
    if (isRedundantLengthTest(statement)) this.#expressions.markDefensive(clauses[0]!.condition);
    const ends: Environment[] = [];
    const through = (block: Block, environment: Environment): void => {
      this.#expressions.environment = environment;
      if (this.analyzeBlock(block)) ends.push(this.#expressions.environment);
    };
    this.#expressions.missingKeys.withinConditional(() => {
      for (const { condition, block } of clauses) {
        const before = this.#expressions.environment;
        const { whenTrue, whenFalse } = this.#expressions.evaluateCondition(condition);
        if (whenTrue !== undefined) through(block, whenTrue);
        // Don't report the code after `if true` as unreachable, because such a condition is usually a toggle that
        // people edit by hand.
        this.#expressions.environment = whenFalse ?? before;
      }
      const rest = this.#expressions.environment;
      if (elseBlock === undefined) ends.push(rest);
      else through(elseBlock, rest);
      return { hasExit: ends.length <= clauses.length };
    });
    if (ends.length === 0) return false;
    this.#expressions.environment = ends.reduce((a, b) => joinEnvironments(a, b) as Environment);
    return true;
  }

  #analyzeLoop(loop: Loop): boolean {
    const { values, growsWith } = 'values' in loop ? this.#inferLoopValues(loop) : NO_LOOP_VALUES;
    this.#forgetReassignedVariables(loop);
    const before = this.#expressions.environment;
    const state = { hasBreak: false, hasExit: false };
    this.#loops.push(state);
    let isEndless = false;
    if (loop.kind === 'while') {
      const { whenTrue, whenFalse } = this.#expressions.evaluateCondition(loop.condition);
      isEndless = whenFalse === undefined;
      this.#expressions.environment = whenTrue ?? before;
    } else if ('variables' in loop) this.#setVariables(loop.variables, values);
    const command = growsWith !== undefined && !hasBreak(loop.block) ? growsWith : undefined;
    const isDone = this.#expressions.growingArrays.inLoop(loop.at, command, () =>
      this.analyzeBlock(loop.block),
    );
    if (loop.kind === 'repeat' && isDone)
      isEndless = this.#expressions.evaluateCondition(loop.condition).whenTrue === undefined;
    if (isDone && 'condition' in loop && !isEndless) isEndless = this.#neverExits(loop);
    this.#loops.pop();
    this.#expressions.environment = before;
    if (!isEndless || state.hasBreak) return true;
    if (state.hasExit) return false;
    const isCursor = 'condition' in loop && this.#expressions.constantComparisons.has(loop.condition);
    reportEndlessLoop(loop, isCursor ? loop.condition : undefined, this.#settings.report);
    return isCursor;
  }

  /**
   * Whether the loop's exit comparison can never succeed after the body has run, because its two sides have different
   * types.
   */
  #neverExits({ kind, condition }: Extract<Loop, { condition: unknown }>): boolean {
    if (condition.kind !== 'binary' || condition.operator !== (kind === 'repeat' ? '==' : '~=')) return false;
    this.#expressions.evaluate(condition);
    return this.#expressions.constantComparisons.has(condition);
  }

  /** Infers the values of a `for` loop's variables. */
  #inferLoopValues(loop: Extract<Loop, { variables: unknown }>): LoopValues {
    const { values, offsets } = this.#expressions.evaluateList(loop.values);
    if (loop.kind === 'numbers') {
      for (const [i, value] of values.entries())
        this.#expressions.missingKeys.checkUnguardedUse(value, offsets[i] ?? loop.at);
      const [, last, step] = loop.values;
      const array = lengthOperandOf(last);
      // A loop with a step of 1 or 2 visits every element or pair. A loop with a larger step is assumed to process the
      // array in batches.
      const isEach = step === undefined || (step.kind === 'number' && step.value <= 2);
      const growsWith =
        array?.kind === 'name' && isEach ? this.#expressions.unboundedSourceCommandOf(array) : undefined;
      return { values: [withFacts(NUMBER, { fractionLikelihood: fractionLikelihoodOf(values) })], growsWith };
    }
    const [iterator] = values;
    const [written] = loop.values;
    if (iterator?.table !== undefined && written !== undefined)
      reportMissingIterator(written, this.#settings.report);
    return { values: iterator?.loopValues ?? [], growsWith: iterator?.unboundedCommand };
  }

  #forgetReassignedVariables({ at, end }: Loop): void {
    const environment = new Map(this.#expressions.environment);
    for (const variable of environment.keys())
      if (variable.assignmentOffsets.some((place) => place >= at && place < end))
        environment.set(variable, UNKNOWN);
    this.#expressions.environment = environment;
  }

  #analyzeReturn(expressions: readonly Expression[]): boolean {
    const { frame, values: known } = this.#expressions;
    this.#markLoopsExitable();
    const { values, mayHaveMore } = this.#expressions.evaluateList(expressions);
    const [first = mayHaveMore ? UNKNOWN : NIL] = values;
    const isSingle = values.length === 1 && !mayHaveMore;
    const returned: Value = isSingle ? first : withFacts(first, { extraResults: 'unknown' });
    frame.returnValue = frame.returnValue === undefined ? returned : union(frame.returnValue, returned);
    if (!frame.returnsReply) return false;
    this.#settings.onReply?.(expressions[0], first, known);
    checkLostInReply(expressions, first, known, this.#settings.report);
    return false;
  }

  /** Analyses the body of a function. Upvalues that are reassigned anywhere are unknown inside it. */
  #analyzeFunction(body: FunctionBody, variable: Variable | undefined): FunctionSummary {
    const expressions = this.#expressions;
    const { frame: outer, environment: before } = expressions;
    const loops = this.#loops;
    const { callbacks, isLibrary, loadTimeIndexes } = this.#settings;
    const callback =
      callbacks.get(body.indexInChunk) ?? callbacks.get(body) ?? (variable && callbacks.get(variable));
    const frame: Frame = {
      globals: this.#settings.globals,
      returnsReply: callback !== undefined,
      isReadonly: callback?.isReadonly ?? (outer.isReadonly && !isLibrary),
      mayRegister: isLibrary && (loadTimeIndexes?.has(body.indexInChunk) ?? callback === undefined),
      returnValue: undefined,
      firstWriteCommand: undefined,
    };
    expressions.frame = frame;
    const environment = new Map(
      [...before].filter(([{ assignmentOffsets }]) => assignmentOffsets.length === 0),
    );
    expressions.environment = environment;
    this.#loops = [];
    if (callback !== undefined) this.#bindKeysAndArguments(body);
    else if (this.#settings.portability !== undefined) this.#tagParameterValues(body);
    const isOpen = expressions.missingKeys.withinFunctionScope(() => this.analyzeBlock(body.block));
    if (isOpen && callback !== undefined) this.#settings.onReply?.(undefined, NIL, expressions.values);
    expressions.frame = outer;
    expressions.environment = before;
    this.#loops = loops;
    const { returnValue, firstWriteCommand } = frame;
    this.#settings.helperCalls?.addFunction(body, environment);
    const nothing: Value = withFacts(NIL, { extraResults: 'unknown' });
    if (returnValue === undefined) return { body, returnValue: nothing, firstWriteCommand };
    return { body, returnValue: isOpen ? union(returnValue, nothing) : returnValue, firstWriteCommand };
  }

  /**
   * Records in each parameter's value which parameter it came from. The portability check later uses this to look up
   * the arguments that callers pass.
   */
  #tagParameterValues({ parameters }: FunctionBody): void {
    const environment = new Map(this.#expressions.environment);
    for (const parameter of parameters)
      if (!parameter.isAssignedInClosure) environment.set(parameter, withFacts(UNKNOWN, { parameter }));
    this.#expressions.environment = environment;
  }

  /** Binds the first two parameters of a registered function, which receive its keys and arguments. */
  #bindKeysAndArguments({ parameters }: FunctionBody): void {
    (['keys', 'args'] as const).forEach((source, i) => {
      const parameter = parameters[i];
      if (parameter === undefined) return;
      const usage = createUsage(source, parameter.name);
      this.argumentUsages.push(usage);
      this.#setVariable(parameter, argumentTableValue(usage));
    });
  }
}
