/**
 * Corrects the linter's values where a type can't rely on them. The linter assumes the likely case, such as that nobody
 * changes a reply, but a type must hold in every run.
 *
 * A changed table is first assumed to keep its element type. If the analysis then sees another type being stored in it,
 * it runs again without that assumption.
 */
import type { Block, Expression, Index, Variable } from '../../lint/syntax/tree.ts';
import { calledName } from '../../lint/syntax/tree-index.ts';
import { elementOf } from '../../lint/value/builtin.ts';
import {
  ALL_TYPES,
  REPLY_FORM,
  REPLY_FORM_BY_FIELD,
  replyFormOf,
  SOURCE,
  TYPE,
  UNKNOWN,
  type Value,
  withFacts,
} from '../../lint/value/value.ts';
import { isGuarded } from './argument-guard.ts';
import type { ParameterUses } from './infer.ts';
import type { AllocationSite, TableWrite, TableWrites } from './table-writes.ts';

/** Commands whose string replies are always numbers. */
const NUMERIC_REPLY_COMMANDS = /^(?:time|zscore|zincrby|h?incrbyfloat)$/;

export class ValueReviser {
  readonly #tableWrites: TableWrites;
  readonly #valueByExpression = new Map<Expression, Value>();
  /** The element types of the changed lists that are assumed to keep them. */
  readonly #elementTypesBySite = new Map<AllocationSite, number>();
  /** The tables that may contain anything. */
  readonly #unknownContentSites = new Set<AllocationSite>();
  /** The tables that may become any kind of reply, because of a field such as `ok`. */
  readonly #unknownReplySites = new Set<AllocationSite>();
  readonly #writtenReplyFormsBySite = new Map<AllocationSite, number>();
  readonly #seenSites = new Set<AllocationSite>();

  readonly #numberVariables: ReadonlySet<Variable>;
  readonly #parameterUses: ParameterUses;

  /** @param numberVariables the variables that are always numbers */
  constructor(
    tableWrites: TableWrites,
    numberVariables: ReadonlySet<Variable>,
    parameterUses: ParameterUses,
  ) {
    this.#parameterUses = parameterUses;
    this.#numberVariables = numberVariables;
    this.#tableWrites = tableWrites;
  }

  /** Drops the assumptions that the last analysis has contradicted. Returns whether there were any. */
  dropContradictedAssumptions(): boolean {
    const before = this.#unknownContentSites.size + this.#unknownReplySites.size;
    for (const site of this.#seenSites)
      for (const write of this.#tableWrites.writesTo(site)) {
        const types = this.#writtenTypesOf(write);
        const isReplyField = REPLY_FORM_BY_FIELD.has(write.field ?? '');
        if ((isReplyField && types !== TYPE.string) || this.#mayBeReplyField(write.key))
          this.#unknownReplySites.add(site);
        const kept = (this.#elementTypesBySite.get(site) ?? 0) & ~TYPE.table;
        if (write.field !== undefined || (types & ~TYPE.nil & ~kept) !== 0)
          this.#unknownContentSites.add(site);
      }
    return this.#unknownContentSites.size + this.#unknownReplySites.size > before;
  }

  /** Whether a computed key may be a field such as `ok`, which makes Redis ignore the table's elements. */
  #mayBeReplyField(key: Expression | undefined): boolean {
    if (key === undefined || key.kind === 'number') return false;
    if (key.kind === 'name' && key.variable !== undefined && this.#numberVariables.has(key.variable))
      return false;
    const { types, constant } = this.#valueByExpression.get(key) ?? UNKNOWN;
    return (types & TYPE.string) !== 0 && (typeof constant !== 'string' || REPLY_FORM_BY_FIELD.has(constant));
  }

  #writtenTypesOf({ value }: TableWrite): number {
    if (value === undefined) return 0;
    return value === 'unknown' ? ALL_TYPES : (this.#valueByExpression.get(value)?.types ?? ALL_TYPES);
  }

  /** @param object the value of the table, if `e` reads one of its elements */
  reviseValue(e: Expression, given: Value, object?: Value): Value {
    let value =
      e.kind === 'index' && object !== undefined
        ? this.#reviseElement(e, given, object)
        : this.#reviseResult(e, given);
    if ((value.types & TYPE.table) !== 0)
      for (const site of this.#tableWrites.sitesOf(e))
        value = this.#applyWrites(site, value, site === e || value.table !== undefined);
    this.#valueByExpression.set(e, value);
    return value;
  }

  /** @param isFresh whether the analysis has yet to account for the writes to this value's fields */
  #applyWrites(site: AllocationSite, value: Value, isFresh: boolean): Value {
    const writes = this.#tableWrites.writesTo(site);
    if (writes.length === 0) return value;
    this.#seenSites.add(site);
    if (this.#unknownReplySites.has(site))
      return withFacts(value, { table: undefined, replyFormBits: REPLY_FORM.other });
    if (!isFresh) return value;
    const element = elementOf(value);
    if (element !== UNKNOWN && !this.#unknownContentSites.has(site)) {
      this.#elementTypesBySite.set(site, (this.#elementTypesBySite.get(site) ?? ALL_TYPES) & element.types);
      return withFacts(value, { table: { kind: 'list', element, lengthKind: 'any' }, minLength: undefined });
    }
    const written =
      this.#writtenReplyFormsBySite.get(site) ??
      writes.reduce((all, { field = '' }) => all | (REPLY_FORM_BY_FIELD.get(field) ?? 0), 0);
    this.#writtenReplyFormsBySite.set(site, written);
    const replyFormBits = written | replyFormOf(value);
    return withFacts(value, { table: undefined, replyFormBits, minLength: undefined });
  }

  #reviseElement(e: Index, value: Value, object: Value): Value {
    const sites = this.#tableWrites.sitesOf(e.object);
    const list = sites.reduce((list, site) => this.#applyWrites(site, list, true), object);
    if (list !== object) {
      const element = elementOf(list);
      return withFacts(element, { types: element.types | TYPE.nil });
    }
    if (object.table?.kind !== 'list' || value.types === ALL_TYPES || value.types === TYPE.nil) return value;
    const isFixed = object.table.lengthKind === 'given';
    const length = Math.max(object.minLength ?? 0, isFixed ? Math.min(...sites.map(countReplyElements)) : 0);
    const isThere = e.key.kind === 'number' && Number.isInteger(e.key.value) && e.key.value <= length;
    const types = isThere ? value.types & ~TYPE.nil : value.types | TYPE.nil;
    return withFacts(value, { types, command: object.command });
  }

  #reviseResult(e: Expression, value: Value): Value {
    if (e.kind === 'table') return this.#reviseConstructor(e.items, value);
    if (e.kind !== 'call' && e.kind !== 'method') return value;
    const name = e.kind === 'call' ? calledName(e) : `string.${e.name}`;
    if (name === 'string.match') {
      // An empty capture returns a position.
      const pattern = e.args[e.kind === 'call' ? 1 : 0];
      const text = pattern && this.#valueByExpression.get(pattern)?.constant;
      return typeof text === 'string' && !text.includes('()')
        ? value
        : withFacts(value, { types: value.types | TYPE.number });
    }
    const given =
      name === 'tonumber' && e.args.length === 1 ? this.#valueByExpression.get(e.args[0]!) : undefined;
    const isNumeric =
      given?.types === TYPE.number ||
      (given?.types === TYPE.string && NUMERIC_REPLY_COMMANDS.test(given.command ?? ''));
    return isNumeric ? withFacts(value, { types: TYPE.number }) : value;
  }

  /** A table is only an error if its `err` is a string. Otherwise Redis treats it as a list. */
  #reviseConstructor(items: Extract<Expression, { kind: 'table' }>['items'], value: Value): Value {
    if (items.some(({ key }) => key?.kind !== 'string' && this.#mayBeReplyField(key)))
      return withFacts(value, { table: undefined, replyFormBits: REPLY_FORM.other });
    const field = items.find(({ key }) => key?.kind === 'string' && key.value === 'err');
    return field === undefined || this.#isErrorMessage(field.value)
      ? value
      : withFacts(value, { replyFormBits: REPLY_FORM.other });
  }

  /** Whether an expression is a string, the message of another error, or a parameter that only receives those. */
  #isErrorMessage(e: Expression | undefined): boolean {
    if (e === undefined) return false;
    if (e.kind === 'string' || (e.kind === 'binary' && e.operator === '..')) return true;
    if (this.#isCaughtError(e)) return true;
    const { types, scriptArgument, sourceBits } = this.#valueByExpression.get(e) ?? UNKNOWN;
    if (types === TYPE.string) return true;
    if (scriptArgument?.isNumber === false)
      return sourceBits !== SOURCE.args || this.#isPassed(e, scriptArgument.position);
    if (e.kind !== 'name' || e.variable?.kind !== 'parameter' || e.variable.assignmentOffsets.length > 0)
      return false;
    const { variable } = e;
    const calls = this.#tableWrites.tree.callsOfEnclosingFunction(e);
    return (
      calls.length > 0 &&
      calls.every(({ call, parameters }) => this.#isErrorMessage(call.args[parameters.indexOf(variable)]))
    );
  }

  /** Whether every call that evaluates `e` has an argument at this position. */
  #isPassed(e: Expression, position: number): boolean {
    const uses = this.#parameterUses;
    return (
      !uses.factsAt('ARGV', position).isOptional ||
      isGuarded([...this.#tableWrites.tree.ancestorsOf(e)], position, uses)
    );
  }

  /** Whether an expression is `reply.err` within `if reply.err then`, for an unchanged reply of `redis.pcall`. */
  #isCaughtError(e: Expression): boolean {
    const variable = findErrFieldOwner(e);
    const reply = variable?.assignmentOffsets.length === 0 ? variable.initializer : undefined;
    if (reply === undefined || !/^(?:redis|server)\.pcall$/.test(calledName(reply) ?? '')) return false;
    if (this.#tableWrites.writesTo(reply).length > 0) return false;
    const proves = (test: Expression): boolean => {
      if (test.kind === 'group') return proves(test.inner);
      if (test.kind !== 'binary') return findErrFieldOwner(test) === variable;
      if (test.operator === '~=')
        return test.right.kind === 'nil' && findErrFieldOwner(test.left) === variable;
      return test.operator === 'and' && (proves(test.left) || proves(test.right));
    };
    const ancestors = [...this.#tableWrites.tree.ancestorsOf(e)];
    const isAround = ({ statements }: Block): boolean => statements.some((each) => ancestors.includes(each));
    return ancestors.some(
      (each) =>
        each.kind === 'if' &&
        each.clauses.some(({ condition, block }) => isAround(block) && proves(condition)),
    );
  }
}

/** Returns `x` for the expression `x.err`. */
function findErrFieldOwner(e: Expression): Variable | undefined {
  const isField = e.kind === 'index' && e.key.kind === 'string' && e.key.value === 'err';
  return isField && e.object.kind === 'name' ? e.object.variable : undefined;
}

/** Returns the length of a reply that has a fixed length, or one element for each key or field that the call names. */
function countReplyElements(site: AllocationSite): number {
  if (typeof site !== 'object' || site.kind !== 'call') return 0;
  const [name, ...args] = site.args;
  const command = name?.kind === 'string' ? name.value.toLowerCase() : '';
  if (/^(?:time|[hsz]?scan)$/.test(command)) return 2;
  // A last argument such as `unpack(fields)` may yield no value.
  const count =
    args.length - (args.at(-1)?.kind === 'varargs' || calledName(args.at(-1)) === 'unpack' ? 1 : 0);
  if (command === 'mget') return count;
  return /^(?:hmget|smismember|zmscore)$/.test(command) ? count - 1 : 1;
}
