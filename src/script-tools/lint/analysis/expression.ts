/**
 * Abstract interpretation of expressions: infers the values that they can have, and reports operations that must be
 * wrong.
 */

import { checkAlwaysTrue } from '../rule/always-true.ts';
import { reportEmptyObject } from '../rule/empty-object.ts';
import { checkPcallArrayField, reportFlatList } from '../rule/flat-list.ts';
import { MissingKeyTracker } from '../rule/missing-key.ts';
import { comparesFalseReplyWithNil } from '../rule/never-equal.ts';
import { reportPositionZero } from '../rule/position-zero.ts';
import { checkTooNewFunction } from '../rule/too-new.ts';
import { checkOperandType, reportLibraryMethod } from '../rule/type-error.ts';
import { checkUnescapedPattern } from '../rule/unescaped-pattern.ts';
import { reportUnknownFunction } from '../rule/unknown-function.ts';
import { GrowingArrays } from '../rule/unpack-limit.ts';
import { reportWriteInReadonly } from '../rule/write-in-readonly.ts';
import { constantInitializer, isJsonDecodeCall } from '../syntax/json.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';
import {
  type BinaryOperation,
  type Call,
  type Expression,
  type FunctionBody,
  type Index,
  type MethodCall,
  type Name,
  startOf,
  type TableConstructor,
  type Variable,
} from '../syntax/tree.ts';
import {
  elementAt,
  inferResult,
  type LocatedArguments,
  memberOf,
  sourceBitsOfValue,
  UNKNOWN_MULTI_RESULT,
} from '../value/builtin.ts';
import type { AnalysisSettings, Environment, Frame } from '../value/frame.ts';
import {
  BOOLEAN,
  constantValue,
  FALSY,
  type FunctionSummary,
  findRejectedTypes,
  firstValue,
  NIL,
  NUMBER,
  narrow,
  ofType,
  REPLY_FORM,
  REPLY_FORM_BY_FIELD,
  SOURCE,
  STRING,
  TABLE,
  TYPE,
  UNKNOWN,
  union,
  type Value,
  withFacts,
} from '../value/value.ts';
import { checkBuiltinCall } from './builtin-call.ts';
import {
  type ConditionResult,
  joinEnvironments,
  narrowAfterOperation,
  narrowByCondition,
} from './condition.ts';
import { classifyTests, measuredListOf } from './defensive-test.ts';
import { GlobalNames } from './global-name.ts';
import { checkOperation } from './operation.ts';

const STEPS_PER_EXPRESSION = 5;

export class ExpressionAnalyzer {
  readonly #settings: AnalysisSettings;
  readonly #globalNames: GlobalNames;
  readonly #analyzeFunction: (body: FunctionBody) => FunctionSummary;
  /** The inferred values of the items in table constructors, for checking the script's reply. */
  readonly values = new Map<Expression, Value>();
  /** Comparisons that always have the same result. */
  readonly constantComparisons = new Set<Expression>();
  /**
   * Tests that would be reported on their own, but whose missing case is covered by the rest of the condition. An
   * example is `v == nil` in `v == nil or v == false`.
   */
  readonly #defensiveTests = new Set<Expression>();
  /** Comparisons of a value with nil or false, where the same condition also uses that value elsewhere. */
  readonly #nilGuards = new Set<Expression>();
  /** Arrays whose length the script has checked. */
  #lengthCheckedArrays = new Set<Variable>();
  /** Tracks which Redis keys the script knows to exist. */
  readonly missingKeys: MissingKeyTracker;
  readonly growingArrays = new GrowingArrays();
  environment: Environment = new Map();
  /**
   * Local functions that are never reassigned. They are kept out of `environment`, because that map is copied on every
   * change and large scripts have dozens of functions.
   */
  localFunctions = new Map<Variable, Value>();
  frame: Frame;

  /** The `analyzeFunction` callback analyses the body of each function expression. */
  constructor(
    settings: AnalysisSettings,
    frame: Frame,
    analyzeFunction: (body: FunctionBody) => FunctionSummary,
  ) {
    this.#settings = settings;
    this.#globalNames = new GlobalNames(settings);
    this.#analyzeFunction = analyzeFunction;
    this.missingKeys = new MissingKeyTracker(settings.report, settings.budget);
    this.frame = frame;
  }

  get globalNames(): GlobalNames {
    return this.#globalNames;
  }

  evaluate(e: Expression): Value {
    // Narrowing and assigning copy the environment.
    this.#settings.budget.spend(STEPS_PER_EXPRESSION + (this.environment.size >> 3));
    const object = e.kind === 'index' ? this.#evaluateObject(e) : undefined;
    const value = e.kind === 'index' ? this.#evaluateIndex(e, object as Value) : this.#infer(e);
    return this.#settings.reviseValue?.(e, value, object) ?? value;
  }

  #infer(e: Exclude<Expression, Index>): Value {
    switch (e.kind) {
      case 'nil':
        return NIL;
      case 'true':
      case 'false':
        return ofType(TYPE[e.kind]);
      case 'number':
        return constantValue(e.value);
      case 'string':
        return e.value.includes(PLACEHOLDER_NAME)
          ? withFacts(STRING, { sourceBits: SOURCE.unknown })
          : constantValue(e.value);
      case 'varargs':
      case 'opaque':
        return UNKNOWN_MULTI_RESULT;
      case 'function':
        return ofType(TYPE.function, { functionSummary: this.#analyzeFunction(e.body) });
      case 'name':
        return this.#markUsedAsTable(this.#lookUp(e));
      case 'group':
        return firstValue(this.evaluate(e.inner));
      case 'call':
        return this.#evaluateCall(e);
      case 'method':
        return this.#evaluateMethodCall(e);
      case 'unary':
        return this.#evaluateUnary(e);
      case 'binary':
        return this.#evaluateBinary(e);
      case 'table':
        return this.#evaluateTable(e);
    }
  }

  /** Evaluates an expression list. As in Lua, the last expression may yield any number of values. */
  evaluateList(expressions: readonly Expression[]): LocatedArguments {
    let maybeEmptyUnpackAt: number | undefined;
    const values: Value[] = [];
    const offsets: number[] = [];
    let mayHaveMore = false;
    expressions.forEach((each, i) => {
      const all = this.evaluate(each);
      const { extraResults } = all;
      const value = firstValue(all);
      maybeEmptyUnpackAt = value.mayUnpackNothing === true ? startOf(each) : undefined;
      const isLast = i === expressions.length - 1;
      const others = isLast && extraResults !== undefined ? extraResults : [];
      mayHaveMore = others === 'unknown';
      // If nothing is known about the last expression, it may yield no value at all, so don't add a value for it.
      const isSomething = value.types !== UNKNOWN.types || value.loopValues !== undefined || value.isComputed;
      if (!mayHaveMore || isSomething === true) values.push(value);
      if (others !== 'unknown') values.push(...others);
      while (offsets.length < values.length) offsets.push(startOf(each));
    });
    return { values, offsets, mayHaveMore, maybeEmptyUnpackAt };
  }

  #lookUp(e: Name): Value {
    const { variable, name, at } = e;
    if (variable === undefined) return this.#globalNames.resolve(name, e, this.frame.globals);
    const value = this.growingArrays.withGrowthInfo(variable, this.#valueOf(variable));
    this.#settings.onVariable?.(at, value);
    return value;
  }

  #valueOf(variable: Variable): Value {
    return this.localFunctions.get(variable) ?? this.environment.get(variable) ?? UNKNOWN;
  }

  /**
   * If an array's length depends on a command whose reply can be arbitrarily long, returns the name of that command.
   * Otherwise returns undefined.
   */
  unboundedSourceCommandOf({ variable }: Name): string | undefined {
    return variable && this.growingArrays.withGrowthInfo(variable, this.#valueOf(variable)).unboundedCommand;
  }

  /** Notes that KEYS or ARGV is used as a whole table, so any of its elements may be used. */
  #markUsedAsTable(value: Value): Value {
    if (value.table?.kind === 'arguments') value.table.usage.isUsedDynamically = true;
    return value;
  }

  #evaluateObject({ object }: Index): Value {
    return object.kind === 'name' ? this.#lookUp(object) : this.evaluate(object);
  }

  #evaluateIndex(e: Index, object: Value): Value {
    const key = this.evaluate(e.key);
    if (key.constant === 1) this.#markLengthChecked(e.object);
    const { report } = this.#settings;
    const wrong = findRejectedTypes(
      object,
      TYPE.table | TYPE.string,
      TYPE.true | TYPE.number | TYPE.function,
    );
    if (wrong !== 0) {
      if (object.builtinName !== undefined && wrong === TYPE.nil)
        reportUnknownFunction(object.builtinName, e.object, this.#settings);
      else checkOperandType('index', { types: wrong, at: e.at }, report);
      return UNKNOWN;
    }
    if ((object.likelyTypes & TYPE.false) !== 0 && (object.types & TYPE.table) !== 0)
      this.missingKeys.checkUnguardedUse(object, e.at);
    const { table } = object;
    const isRedis = table?.kind === 'library' && table.name === 'redis';
    if (isRedis && key.constant === 'register_function' && this.frame.mayRegister) return UNKNOWN;
    if (table?.kind === 'library')
      return typeof key.constant === 'string'
        ? this.#globalNames.findMember(table, key.constant, e)
        : UNKNOWN;
    if (table?.kind === 'status') return key.constant === 'ok' ? STRING : UNKNOWN;
    if (table === undefined) {
      checkPcallArrayField(object, key, e.at, report);
      return memberOf(object);
    }
    return this.#evaluateElement(e, object, key);
  }

  /** Evaluates an element of KEYS, ARGV or an array reply. */
  #evaluateElement(e: Index, list: Value, { constant: position, types }: Value): Value {
    const { report } = this.#settings;
    const usage = list.table?.kind === 'arguments' ? list.table.usage : undefined;
    const shown = usage?.name ?? 'this reply';
    if (typeof position === 'number') {
      if (position < 1) reportPositionZero(shown, e, report);
      else if (usage?.firstUseOffsetByIndex.has(position) === false)
        usage.firstUseOffsetByIndex.set(position, e.at);
      return position < 1 ? NIL : elementAt(list, position);
    }
    if (usage !== undefined) usage.isUsedDynamically = true;
    if (types !== TYPE.string || position === undefined) return elementAt(list);
    reportFlatList({ list: shown, field: position }, e.at, report);
    return NIL;
  }

  #evaluateCall(e: Call): Value {
    const callee = this.evaluate(e.callee);
    // Passing `#list` as an argument doesn't prove that the array is non-empty, so don't record it as a length check.
    const hasLength = e.args.some((arg) => arg.kind === 'unary' && arg.operator === '#');
    const args = hasLength
      ? this.discardingLengthChecks(() => this.evaluateList(e.args))
      : this.evaluateList(e.args);
    const wrong = findRejectedTypes(
      callee,
      TYPE.function | TYPE.table,
      TYPE.true | TYPE.number | TYPE.string,
    );
    if (wrong !== 0) {
      if (callee.builtinName !== undefined)
        reportUnknownFunction(callee.builtinName, e.callee, this.#settings);
      else checkOperandType('call', { types: wrong, at: e.at }, this.#settings.report);
    }
    const { functionSummary, builtinName } = callee;
    checkTooNewFunction(builtinName, e.at, this.#settings);
    if (functionSummary !== undefined) {
      this.#settings.portability?.onHelperCall(functionSummary.body.parameters, args.values);
      this.#settings.helperCalls?.addCall(functionSummary.body, e, args);
      return this.#evaluateUserCall(functionSummary, e.at);
    }
    if (builtinName === undefined) return UNKNOWN_MULTI_RESULT;
    if (builtinName === 'next' || builtinName === 'table.getn') this.#markLengthChecked(e.args[0]);
    if (builtinName === 'table.insert') this.growingArrays.recordAppend(e.args[0]);
    if (builtinName === 'cjson.encode') this.#checkEmptyJsonArrays(e.args[0], args.values[0]);
    checkUnescapedPattern(e, args.values, this.#settings.report);
    this.missingKeys.checkBuiltinArguments(builtinName, e, args.values);
    const result =
      checkBuiltinCall(builtinName, args, e, { settings: this.#settings, frame: this.frame }) ??
      inferResult(builtinName, args);
    return builtinName === 'unpack' && this.#mayBeEmpty(e.args, args.values[0])
      ? withFacts(result, { mayUnpackNothing: true })
      : result;
  }

  /** Reports array replies that may be empty, also inside a table, because cjson encodes them as `{}`. */
  #checkEmptyJsonArrays(e: Expression | undefined, value: Value | undefined): void {
    if (e?.kind === 'table')
      for (const item of e.items) this.#checkEmptyJsonArrays(item.value, this.values.get(item.value));
    else if (e !== undefined && value?.table !== undefined && this.#mayBeEmpty([e], value))
      reportEmptyObject(startOf(e), this.#settings.report);
  }

  /** Whether an array reply or a decoded JSON array may be empty here, because the script hasn't checked its length. */
  #mayBeEmpty([list, second]: readonly Expression[], value: Value = UNKNOWN): boolean {
    const { table } = value;
    const isOpen =
      table?.kind === 'list' ? table.lengthKind !== 'given' : isJsonDecodeCall(constantInitializer(list));
    if (second !== undefined || !isOpen || this.missingKeys.isSizeChecked(value)) return false;
    return (
      list?.kind !== 'name' || list.variable === undefined || !this.#lengthCheckedArrays.has(list.variable)
    );
  }

  /** Records that the script checks an array's length or its first element. */
  #markLengthChecked(list: Expression | undefined): void {
    if (list?.kind === 'name' && list.variable !== undefined) this.#lengthCheckedArrays.add(list.variable);
  }

  /**
   * Runs `part`, then forgets any array length checks that it recorded. This is for uses of a length that prove
   * nothing: after `for i = 1, #list do … end`, for example, the array may still be empty.
   */
  discardingLengthChecks<Result>(part: () => Result): Result {
    const before = new Set(this.#lengthCheckedArrays);
    const result = part();
    this.#lengthCheckedArrays = before;
    return result;
  }

  #evaluateUserCall({ returnValue, firstWriteCommand }: FunctionSummary, at: number): Value {
    if (firstWriteCommand !== undefined) {
      this.frame.firstWriteCommand ??= firstWriteCommand;
      if (this.frame.isReadonly)
        reportWriteInReadonly(`this function calls ${firstWriteCommand}`, at, this.#settings.report);
    }
    return returnValue;
  }

  /** Evaluates `object:name(…)`. Only string methods are known; methods of the script's own objects are not checked. */
  #evaluateMethodCall(e: MethodCall): Value {
    const object = this.evaluate(e.object);
    const { values, mayHaveMore } = this.evaluateList(e.args);
    if (object.table?.kind === 'library') reportLibraryMethod(object.table.name, e, this.#settings.report);
    checkUnescapedPattern(e, [object, ...values], this.#settings.report);
    if (object.likelyTypes !== TYPE.string) return UNKNOWN_MULTI_RESULT;
    const strings = this.#globalNames.stringLibrary;
    const method = this.#globalNames.findMember(strings, e.name, e);
    if (method.types === TYPE.nil) reportUnknownFunction(`string.${e.name}`, e, this.#settings);
    return inferResult(`string.${e.name}`, { values: [object, ...values], mayHaveMore });
  }

  #evaluateUnary(e: Extract<Expression, { kind: 'unary' }>): Value {
    if (e.operator === 'not') return this.evaluateCondition(e).value;
    const value = this.evaluate(e.operand);
    if (e.operator === '#') this.#markLengthChecked(e.operand);
    const accepted = e.operator === '#' ? TYPE.string | TYPE.table : TYPE.string | TYPE.number;
    const wrong = findRejectedTypes(value, accepted);
    const what = e.operator === '#' ? 'get length of' : 'perform arithmetic on';
    checkOperandType(what, { types: wrong, at: e.at }, this.#settings.report);
    if (e.operator === '-' && typeof value.constant === 'number') return constantValue(-value.constant);
    return e.operator === '-' ? withFacts(NUMBER, { fractionLikelihood: value.fractionLikelihood }) : NUMBER;
  }

  #evaluateBinary(e: BinaryOperation): Value {
    if (e.operator === 'and' || e.operator === 'or') return this.#evaluateShortCircuit(e);
    const left = firstValue(this.evaluate(e.left));
    const right = firstValue(this.evaluate(e.right));
    if ((left.types & right.types) === 0) this.constantComparisons.add(e);
    if (e.operator === '==' || e.operator === '~=') this.missingKeys.recordComparison(e, left, right);
    else if (!/[<>]/.test(e.operator) || (left.types & right.types & ~FALSY) !== 0)
      for (const value of [left, right]) this.missingKeys.checkUnguardedUse(value, e.at);
    if (e.operator === '..')
      for (const side of [e.left, e.right]) this.#settings.helperCalls?.recordStringOrNumberUse(side);
    else if (/[<>]/.test(e.operator)) this.growingArrays.recordComparison(e);
    if (this.#settings.reviseValue !== undefined)
      this.environment = narrowAfterOperation(e, this.environment);
    // Comparing two numeric strings is fine if the script has checked their lengths, because digit strings of equal
    // length sort in numerical order.
    const areLengthsKnown = [e.left, e.right].every(
      (side) => side.kind === 'name' && side.variable && this.#lengthCheckedArrays.has(side.variable),
    );
    const isHarmless =
      this.#defensiveTests.has(e) ||
      this.#isRedundantGuard(e, left, right) ||
      (areLengthsKnown && /[<>]/.test(e.operator));
    return checkOperation(e, left, right, isHarmless ? () => {} : this.#settings.report);
  }

  /**
   * Whether a comparison with nil or false is only a redundant guard, which isn't worth reporting. Comparing with nil
   * when the value can be false doesn't count as redundant, because that is a real mistake.
   */
  #isRedundantGuard(e: BinaryOperation, left: Value, right: Value): boolean {
    if (!this.#nilGuards.has(e) && this.#settings.isFollowingCalls !== true) return false;
    const isNilCheck = [left, right].some(({ types }) => (types & ~FALSY) === 0);
    return isNilCheck && !comparesFalseReplyWithNil(left, right) && !comparesFalseReplyWithNil(right, left);
  }

  #recordDefensiveTests(e: BinaryOperation): void {
    const { defensiveTests, guards } = classifyTests(e);
    for (const test of defensiveTests) this.#defensiveTests.add(test);
    for (const test of guards) this.#nilGuards.add(test);
  }

  /**
   * Evaluates `and` and `or`, which short-circuit: the right side is only evaluated for some values of the left side.
   */
  #evaluateShortCircuit(e: BinaryOperation): Value {
    this.#recordDefensiveTests(e);
    const before = this.environment;
    const isAnd = e.operator === 'and';
    const { value, whenTrue, whenFalse } = this.evaluateCondition(e.left, isAnd);
    const next = isAnd ? whenTrue : whenFalse;
    const left = narrow(value, isAnd ? FALSY : ~FALSY);
    if (next === undefined) return left;
    this.environment = next;
    const right = firstValue(this.evaluate(e.right));
    this.environment = before;
    const isLeftPossible = (value.types & (isAnd ? FALSY : ~FALSY)) !== 0;
    return isLeftPossible ? union(left, right) : right;
  }

  /**
   * Evaluates a condition, and returns the environment for each outcome. `isTest` means that the value controls a
   * branch, so a value that is always true is reported.
   */
  evaluateCondition(e: Expression, isTest = true, isNegated = false): ConditionResult {
    if (e.kind === 'group') return this.evaluateCondition(e.inner, isTest);
    if (e.kind === 'unary' && e.operator === 'not') {
      const { whenTrue, whenFalse } = this.evaluateCondition(e.operand, true, true);
      return { value: ofType(BOOLEAN), whenTrue: whenFalse, whenFalse: whenTrue };
    }
    if (e.kind === 'binary' && (e.operator === 'and' || e.operator === 'or'))
      return this.#evaluateLogicalCondition(e, isTest);
    const value = firstValue(this.evaluate(e));
    if (isTest) this.missingKeys.recordExistenceTest(value);
    if (isTest && !this.#defensiveTests.has(e) && !this.#measuresCheckedReply(e))
      checkAlwaysTrue(value, { condition: e, isNegated }, this.#settings.report);
    return narrowByCondition(e, value, this.environment, (each) => this.#evaluateSilently(each));
  }

  /** Keeps a condition from being reported as always true. */
  markDefensive(e: Expression): void {
    this.#defensiveTests.add(e.kind === 'group' ? e.inner : e);
  }

  /** Whether the condition is `#reply`, for a key whose size or existence the script has already checked. */
  #measuresCheckedReply(e: Expression): boolean {
    const list = measuredListOf(e);
    return list !== undefined && this.missingKeys.isSizeChecked(this.#evaluateSilently(list));
  }

  #evaluateLogicalCondition(e: BinaryOperation, isTest: boolean): ConditionResult {
    this.#recordDefensiveTests(e);
    const before = this.environment;
    const isAnd = e.operator === 'and';
    const left = this.evaluateCondition(e.left, isTest || isAnd);
    const next = isAnd ? left.whenTrue : left.whenFalse;
    if (next === undefined) return left;
    this.environment = next;
    const right = this.evaluateCondition(e.right, isTest);
    this.environment = before;
    const value = union(narrow(left.value, isAnd ? FALSY : ~FALSY), right.value);
    return isAnd
      ? { value, whenTrue: right.whenTrue, whenFalse: joinEnvironments(left.whenFalse, right.whenFalse) }
      : { value, whenTrue: joinEnvironments(left.whenTrue, right.whenTrue), whenFalse: right.whenFalse };
  }

  /**
   * Returns the value of a name or literal. Unlike `evaluate`, it reports no diagnostics, so it can be used on an
   * expression that has already been evaluated.
   */
  #evaluateSilently(e: Expression): Value {
    if (e.kind === 'name') return e.variable === undefined ? UNKNOWN : this.#valueOf(e.variable);
    if (e.kind === 'string' || e.kind === 'number') return constantValue(e.value);
    if (e.kind === 'nil') return NIL;
    return e.kind === 'true' || e.kind === 'false' ? ofType(TYPE[e.kind]) : UNKNOWN;
  }

  /**
   * Determines the reply type of a table from its first special field, such as `err` or `ok`. A status reply needs a
   * string in `ok`.
   */
  #inferReplyForm({ items }: TableConstructor): number {
    const field = items.find(({ key }) => key?.kind === 'string' && REPLY_FORM_BY_FIELD.has(key.value));
    if (field?.key?.kind !== 'string') return REPLY_FORM.list;
    const isText = this.values.get(field.value)?.types === TYPE.string;
    const form = REPLY_FORM_BY_FIELD.get(field.key.value) ?? REPLY_FORM.other;
    return form === REPLY_FORM.status && !isText ? REPLY_FORM.other : form;
  }

  #evaluateTable(e: TableConstructor): Value {
    let sources = 0;
    for (const { key, value } of e.items) {
      if (key !== undefined) this.evaluate(key);
      const item = this.evaluate(value);
      sources |= sourceBitsOfValue(item);
      this.values.set(value, item);
    }
    return withFacts(TABLE, { sourceBits: sources | SOURCE.unknown, replyFormBits: this.#inferReplyForm(e) });
  }
}
