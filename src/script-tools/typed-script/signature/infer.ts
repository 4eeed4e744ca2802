/** Infers a script's parameters from how it uses KEYS and ARGV: their names, their types and which are optional. */
import type {
  Assignment,
  BinaryOperation,
  Block,
  Expression,
  Local,
  Variable,
} from '../../lint/syntax/tree.ts';
import { type Node, walk } from '../../lint/syntax/walk.ts';

export type ParameterListName = 'KEYS' | 'ARGV';

export interface ParameterFacts {
  /** The name of the first variable or table field that this key or argument is assigned to. */
  name: string | undefined;
  /** Whether the script converts the value to a number. */
  isNumber: boolean;
  /** Whether the value may be a non-numeric string, such as `''` or `+inf`. */
  mayBeNonNumeric: boolean;
  /** Whether the script handles the value being missing. */
  isOptional: boolean;
}

/** The element of KEYS or ARGV that an expression derives from. */
interface ParameterUse extends Partial<Omit<ParameterFacts, 'name'>> {
  readonly list: ParameterListName;
  readonly position: number;
  /**
   * Set if the expression is the result of a function such as `cjson.decode` or `tostring`. Testing that result doesn't
   * make the key or argument optional.
   */
  readonly isDecoded?: boolean;
}

export class ParameterUses {
  readonly block: Block;
  readonly #factsByParameter = new Map<string, ParameterFacts>();
  /** The variables that hold an element of KEYS or ARGV. */
  readonly #useByVariable = new Map<Variable, ParameterUse>();
  /** Nodes that were already handled as part of their parent. */
  readonly #handledNodes = new Set<Expression>();
  readonly #highestIndexes = { KEYS: 0, ARGV: 0 };
  /**
   * For KEYS and ARGV, the index from which elements are optional because the script checks the length, as in `#ARGV >
   * 2`.
   */
  readonly #firstOptionalIndexes = { KEYS: Number.POSITIVE_INFINITY, ARGV: Number.POSITIVE_INFINITY };
  readonly #dynamicallyUsedLists = new Set<ParameterListName>();

  readonly #parameterListOf: ListResolver;

  /** @param parameters the parameters of a library function, which take the place of KEYS and ARGV */
  constructor(block: Block, parameters?: readonly Variable[]) {
    this.block = block;
    this.#parameterListOf = (e) => parameterListOf(e, parameters);
    walk(block, (node) => this.#visit(node));
  }

  factsAt(list: ParameterListName, position: number): ParameterFacts {
    const found = this.#getOrCreateFacts(list, position);
    const isOptional = found.isOptional || position >= this.#firstOptionalIndexes[list];
    // If the script also uses KEYS or ARGV as a whole, an optional element may be the first of a variadic list with
    // mixed types, so don't restrict it to numbers.
    return {
      ...found,
      isOptional,
      mayBeNonNumeric: found.mayBeNonNumeric || (isOptional && this.#dynamicallyUsedLists.has(list)),
    };
  }

  /** Returns the highest constant index that the script uses. */
  highestIndex(list: ParameterListName): number {
    return this.#highestIndexes[list];
  }

  /** Whether the script uses the list as a whole or with a non-constant index. */
  isUsedDynamically(list: ParameterListName): boolean {
    return this.#dynamicallyUsedLists.has(list);
  }

  /** Returns the position of the argument that an expression stands for, directly or through a variable. */
  argumentPositionOf(e: Expression): number | undefined {
    const use = this.#resolveUse(e);
    return use?.list === 'ARGV' ? use.position : undefined;
  }

  /** Whether an expression is `#ARGV`. */
  isArgumentCount(e: Expression): boolean {
    return e.kind === 'unary' && e.operator === '#' && this.#parameterListOf(e.operand) === 'ARGV';
  }

  #getOrCreateFacts(list: ParameterListName, position: number): ParameterFacts {
    const key = `${list}[${position}]`;
    let found = this.#factsByParameter.get(key);
    if (found === undefined) {
      found = { name: undefined, isNumber: false, mayBeNonNumeric: false, isOptional: false };
      this.#factsByParameter.set(key, found);
    }
    return found;
  }

  #visit(node: Node): void {
    if (node.kind === undefined) {
      if ('condition' in node) this.#visitCondition(node.condition, onlyAborts(node.block));
    } else if (node.kind === 'local') this.#visitLocal(node);
    else if (node.kind === 'assignment') this.#visitAssignment(node);
    else if (!('call' in node)) this.#visitExpression(node as Expression);
  }

  #visitExpression(e: Expression): void {
    if (e.kind === 'name' && !this.#handledNodes.has(e)) this.#recordDynamicUse(e);
    if (e.kind === 'index' && e.key.kind === 'number') this.#handledNodes.add(e.object);
    if (e.kind === 'unary' && e.operator === '#') this.#handledNodes.add(e.operand);
    const use = this.#resolveUse(e);
    if (use !== undefined) this.#recordUse(use);
    if (e.kind === 'table') for (const { key, value } of e.items) this.#nameAfterField(value, key);
    if (e.kind !== 'binary') return;
    if (e.operator === 'and') this.#visitCondition(e.left, false);
    if ((e.operator === '==' || e.operator === '~=') && !this.#handledNodes.has(e)) {
      this.#visitComparison(e.left, e.right);
      this.#visitComparison(e.right, e.left);
    }
  }

  #recordDynamicUse(e: Expression): void {
    const list = this.#parameterListOf(e);
    if (list !== undefined) this.#dynamicallyUsedLists.add(list);
  }

  #visitComparison(e: Expression, other: Expression): void {
    const use = isNonNumericString(other) ? this.#resolveUse(e) : undefined;
    if (use !== undefined && !use.isNumber && !use.isDecoded)
      this.#recordUse({ ...use, mayBeNonNumeric: true });
  }

  #recordUse({ list, position, isNumber, mayBeNonNumeric, isOptional }: ParameterUse): ParameterFacts {
    const found = this.#getOrCreateFacts(list, position);
    found.isNumber ||= isNumber === true;
    found.mayBeNonNumeric ||= mayBeNonNumeric === true;
    found.isOptional ||= isOptional === true;
    this.#highestIndexes[list] = Math.max(this.#highestIndexes[list], position);
    return found;
  }

  #visitLocal({ variables, values }: Local): void {
    for (const [i, variable] of variables.entries())
      this.#nameAfterVariable(variable, values[i] && this.#resolveUse(values[i]));
    const rest = matchUnpackCall(values.at(-1), this.#parameterListOf);
    if (rest === undefined) return;
    this.#handledNodes.add(rest.node);
    for (const [i, variable] of variables.slice(values.length - 1).entries())
      this.#nameAfterVariable(variable, { list: rest.list, position: rest.from + i });
  }

  /** Names an element after the table field that it is stored in, as in `{ id = ARGV[1] }`. */
  #nameAfterField(value: Expression, key: Expression | undefined): void {
    const use = this.#resolveUse(value);
    if (use !== undefined && key?.kind === 'string') this.#recordUse(use).name ??= key.value;
  }

  #nameAfterVariable(variable: Variable, use: ParameterUse | undefined): void {
    if (use === undefined) return;
    this.#useByVariable.set(variable, use);
    this.#recordUse(use).name ??= variable.name;
  }

  /**
   * Tracks reassignments. The variable still refers to the same argument after `ttl = tonumber(ttl)`, or after a
   * default such as `ttl = 60`.
   */
  #visitAssignment({ targets, values }: Assignment): void {
    for (const [i, target] of targets.entries()) {
      const value = values[i];
      if (target.kind !== 'name' || target.variable === undefined) continue;
      const use = value && this.#resolveUse(value);
      if (use !== undefined) this.#useByVariable.set(target.variable, use);
      else if (value === undefined || !CONSTANT_KINDS.has(value.kind))
        this.#useByVariable.delete(target.variable);
    }
  }

  /**
   * Marks each element of KEYS or ARGV that the condition `e` tests as optional, unless the script aborts when that
   * element is missing. `aborts` is true if the branch that the condition guards aborts the script. `isNegated` is true
   * if the condition holds when the element is missing.
   */
  #visitCondition(e: Expression, aborts: boolean, isNegated = false): void {
    if (e.kind === 'group') this.#visitCondition(e.inner, aborts, isNegated);
    else if (e.kind === 'unary' && e.operator === 'not') this.#visitCondition(e.operand, aborts, !isNegated);
    else if (e.kind === 'binary') this.#visitLogicalCondition(e, aborts, isNegated);
    else {
      const use = this.#resolveUse(e);
      if (use === undefined || use.isDecoded || (isNegated && aborts)) return;
      // `if tonumber(ARGV[1]) then` tests whether the argument is numeric as well as present, so the script accepts any
      // string for it.
      this.#recordUse({ ...use, isOptional: true, mayBeNonNumeric: e.kind === 'call' });
    }
  }

  #visitLogicalCondition(e: BinaryOperation, aborts: boolean, isNegated: boolean): void {
    const { operator, left, right } = e;
    if (operator === 'and' || operator === 'or') {
      this.#visitCondition(left, aborts, isNegated);
      this.#visitCondition(right, aborts, isNegated);
    } else if (operator !== '==' && operator !== '~=') this.#visitLengthCheck(e, aborts, isNegated);
    else if (right.kind === 'nil') this.#visitCondition(left, aborts, isNegated !== (operator === '=='));
    // A check such as `if limit == '' then return … end` only rejects that string as invalid. It doesn't show that the
    // script accepts strings, so the argument can still be typed as a number.
    else if (aborts && isNonNumericString(right) && isNegated === (operator === '~='))
      this.#handledNodes.add(e);
    else this.#visitLengthCheck(e, aborts, isNegated);
  }

  /** Handles length checks: `#ARGV > 2` makes the third and later arguments optional. */
  #visitLengthCheck({ operator, left, right }: BinaryOperation, aborts: boolean, isNegated: boolean): void {
    const list =
      left.kind === 'unary' && left.operator === '#' ? this.#parameterListOf(left.operand) : undefined;
    if (list === undefined || right.kind !== 'number') return;
    const isEmpty = right.value === 0;
    const asksForMore = operator === '>' || operator === '>=' || operator === (isEmpty ? '~=' : '==');
    if (aborts && asksForMore === isNegated) return;
    const isAfter = operator === '>' || operator === '<=' || isEmpty;
    this.#firstOptionalIndexes[list] = Math.min(
      this.#firstOptionalIndexes[list],
      right.value + (isAfter ? 1 : 0),
    );
  }

  #resolveUse(e: Expression): ParameterUse | undefined {
    switch (e.kind) {
      case 'group':
        return this.#resolveUse(e.inner);
      case 'name':
        return e.variable && this.#useByVariable.get(e.variable);
      case 'index': {
        const list = this.#parameterListOf(e.object);
        return list && e.key.kind === 'number' ? { list, position: e.key.value } : undefined;
      }
      case 'call':
        return this.#resolveConvertedUse(e);
      case 'binary': {
        const use = e.operator === 'or' ? this.#resolveUse(e.left) : undefined;
        if (use === undefined || use.isDecoded) return use;
        // With `tonumber(ARGV[1]) or ARGV[1]`, the argument may be any string. Any other expression after `or` is a
        // default value, which makes the argument optional.
        const other = this.#resolveUse(e.right);
        const isSame = other?.list === use.list && other.position === use.position;
        return { ...use, ...(isSame ? { mayBeNonNumeric: true } : { isOptional: true }) };
      }
      default:
        return undefined;
    }
  }

  #resolveConvertedUse({ callee, args }: Extract<Expression, { kind: 'call' }>): ParameterUse | undefined {
    const [first, base] = args;
    const use = first && this.#resolveUse(first);
    if (use === undefined || use.isDecoded) return undefined;
    if (isGlobal(callee, 'tonumber'))
      return base === undefined ? { ...use, isNumber: true } : { ...use, mayBeNonNumeric: true };
    return isDecodeFunction(callee) || isGlobal(callee, 'tostring') ? { ...use, isDecoded: true } : undefined;
  }
}

const CONSTANT_KINDS: ReadonlySet<string> = new Set(['nil', 'false', 'true', 'number', 'string', 'table']);

type ListResolver = (e: Expression) => ParameterListName | undefined;

const PARAMETER_LIST_NAMES: readonly ParameterListName[] = ['KEYS', 'ARGV'];

function parameterListOf(
  e: Expression,
  parameters: readonly Variable[] | undefined,
): ParameterListName | undefined {
  if (parameters === undefined) return PARAMETER_LIST_NAMES.find((list) => isGlobal(e, list));
  return e.kind === 'name' && e.variable !== undefined
    ? PARAMETER_LIST_NAMES[parameters.indexOf(e.variable)]
    : undefined;
}

function isGlobal(e: Expression, name: string): boolean {
  return e.kind === 'name' && e.variable === undefined && e.name === name;
}

/** Whether an expression is a non-numeric string literal. */
function isNonNumericString(e: Expression): boolean {
  return e.kind === 'string' && (e.value.trim() === '' || Number.isNaN(Number(e.value)));
}

/** Recognises `unpack(ARGV)` and `unpack(ARGV, 2)`. */
function matchUnpackCall(e: Expression | undefined, listOf: ListResolver) {
  if (e?.kind !== 'call' || !isGlobal(e.callee, 'unpack')) return undefined;
  const [node, from, to] = e.args;
  const list = node && listOf(node);
  if (list === undefined || to !== undefined || (from !== undefined && from.kind !== 'number'))
    return undefined;
  return { list, node: node as Expression, from: from?.value ?? 1 };
}

/** Recognises decoders such as `cjson.decode`, whose result still represents the argument. */
function isDecodeFunction(callee: Expression): boolean {
  return (
    callee.kind === 'index' && callee.key.kind === 'string' && /^(decode|unpack)$/.test(callee.key.value)
  );
}

/** Whether a block does nothing but abort the script, by raising an error or by returning without calling a command. */
function onlyAborts({ statements: [first, second] }: Block): boolean {
  if (first === undefined || second !== undefined) return false;
  if (first.kind === 'call') return first.call.kind === 'call' && isGlobal(first.call.callee, 'error');
  if (first.kind !== 'return') return false;
  const [value] = first.values;
  if (value?.kind !== 'call') return value === undefined || CONSTANT_KINDS.has(value.kind);
  const { callee } = value;
  return !(callee.kind === 'index' && callee.key.kind === 'string' && /^p?call$/.test(callee.key.value));
}
