/**
 * Evaluates a path on a document. A path such as `$..*..*..*` can visit each value very many times, so the work is
 * limited in proportion to the document's size.
 */

import { type ByteString, compareBytes, toText } from '../../../base/bytes.ts';
import { REPLY_TOO_LARGE } from '../../../base/error-reply.ts';
import { processMemoryBudget } from '../../../base/memory/free-memory.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { JsonDocument, PathMatch } from '../value/document.ts';
import { areEqual, deepHeapBytes, isContainer, isNumber, type Json, numericValue } from '../value/json.ts';
import { JsonMembers } from '../value/members.ts';
import type { Filter, FilterOperand, Operator, PathStep } from './parse-path.ts';
import { Regex } from './regex.ts';

/** The work allowed for any path, in values visited, and the extra work allowed for each byte of the document. */
const BASE_WORK_BUDGET = 2_000_000;
const WORK_BUDGET_PER_BYTE = 4;
const PATH_TOO_EXPENSIVE = new ErrorReply(
  'ERR the JSON path visits too many values: use fewer `..` steps, wildcards or nested filters',
);
/** The heap size of a Match. */
const MATCH_HEAP_BYTES = 64;

/** Returns the matches in document order. @throws ErrorReply if that takes too much work */
export function selectMatches(document: JsonDocument, steps: readonly PathStep[]): readonly PathMatch[] {
  return new PathEvaluator(document).run(document.root, steps);
}

export function rootMatch(value: Json): PathMatch {
  return { value, parent: undefined, key: 0, depth: 0 };
}

class PathEvaluator {
  readonly #root: Json;
  #workLeft: number;
  #regexes: Map<ByteString, Regex> | undefined;
  /** The values of the `$` terms in filters, which are the same for every element. */
  #valuesByRootOperand: Map<FilterOperand, readonly Json[]> | undefined;

  constructor(document: JsonDocument) {
    this.#root = document.root;
    this.#workLeft = BASE_WORK_BUDGET + WORK_BUDGET_PER_BYTE * document.bytes;
  }

  run(start: Json, steps: readonly PathStep[]): readonly PathMatch[] {
    let matches: readonly PathMatch[] = [rootMatch(start)];
    for (const step of steps) {
      const next: PathMatch[] = [];
      for (const match of matches) this.#applyStep(step, match, next);
      if (next.length === 0) return next;
      matches = next;
    }
    return matches;
  }

  readonly #spendWork = (work: number): void => {
    this.#workLeft -= work;
    if (this.#workLeft < 0) throw PATH_TOO_EXPENSIVE;
  };

  #applyStep(step: PathStep, parent: PathMatch, found: PathMatch[]): void {
    const { value } = parent;
    this.#spendWork(1);
    if (!isContainer(value)) return;
    const add = (child: Json | undefined, key: ByteString | number): void => {
      this.#spendWork(1);
      if (child !== undefined) addMatch(found, { value: child, parent, key, depth: parent.depth + 1 });
    };
    switch (step.kind) {
      case 'names':
        if (value instanceof JsonMembers) for (const name of step.names) add(value.get(name), name);
        break;
      case 'indexes':
        if (Array.isArray(value))
          for (const index of step.indexes) {
            const at = clampIndex(index, value.length);
            add(value[at], at);
          }
        break;
      case 'slice':
        if (Array.isArray(value))
          for (
            let at = clampIndex(step.start, value.length);
            at < clampIndex(step.end, value.length);
            at += step.step
          )
            add(value[at], at);
        break;
      case 'all':
        value.forEach(add);
        break;
      case 'filter':
        value.forEach((child: Json, key: ByteString | number) => {
          if (this.#matchesFilter(step.filter, child)) add(child, key);
        });
        break;
      case 'descend':
        this.#descend(parent, found, step.listsInnerMatchesFirst);
    }
  }

  /** Adds a container and all the containers in it. Other values are left out, because no step can select from them. */
  #descend(parent: PathMatch, found: PathMatch[], isInnerFirst: boolean): void {
    const { value } = parent;
    if (!isContainer(value)) return;
    if (!isInnerFirst) addMatch(found, parent);
    value.forEach((child: Json, key: ByteString | number) => {
      this.#spendWork(1);
      if (isContainer(child))
        this.#descend({ value: child, parent, key, depth: parent.depth + 1 }, found, isInnerFirst);
    });
    if (isInnerFirst) addMatch(found, parent);
  }

  #matchesFilter(filter: Filter, current: Json): boolean {
    this.#spendWork(1);
    switch (filter.kind) {
      case 'any':
        return filter.filters.some((each) => this.#matchesFilter(each, current));
      case 'every':
        return filter.filters.every((each) => this.#matchesFilter(each, current));
      case 'exists':
        return this.#valuesOf(filter.operand, current).length > 0;
      case 'compare': {
        // A comparison holds if it holds for any pair of values, and `!=` is the negation of `==`.
        const { operator } = filter;
        const right = this.#valuesOf(filter.right, current);
        const holds = this.#valuesOf(filter.left, current).some((a) =>
          right.some((b) => this.#compare(a, operator, b)),
        );
        return holds !== (operator === '!=');
      }
    }
  }

  #valuesOf(term: FilterOperand, current: Json): readonly Json[] {
    if (term.kind === 'constant') return [term.value];
    if (term.kind === 'current') return this.run(current, term.steps).map(({ value }) => value);
    this.#valuesByRootOperand ??= new Map();
    const values =
      this.#valuesByRootOperand.get(term) ?? this.run(this.#root, term.steps).map(({ value }) => value);
    this.#valuesByRootOperand.set(term, values);
    return values;
  }

  #compare(a: Json, operator: Operator, b: Json): boolean {
    this.#spendWork(comparisonWork(a, b));
    if (operator === '==' || operator === '!=') return areEqual(a, b, false);
    if (operator === '=~')
      return (
        typeof a === 'string' && typeof b === 'string' && this.#regexFor(b).test(toText(a), this.#spendWork)
      );
    const order = compareValues(a, b);
    return order === 0 ? operator.endsWith('=') : operator[0] === '<' ? order < 0 : order > 0;
  }

  #regexFor(pattern: ByteString): Regex {
    this.#regexes ??= new Map();
    let regex = this.#regexes.get(pattern);
    if (regex === undefined) {
      this.#regexes.set(pattern, (regex = new Regex(toText(pattern))));
      this.#spendWork(regex.stateCount + pattern.length);
    }
    return regex;
  }
}

/** Free heap space is checked once for this many matches. */
const MATCHES_PER_HEAP_CHECK = 2 ** 14;

function addMatch(found: PathMatch[], match: PathMatch): void {
  if (
    found.push(match) % MATCHES_PER_HEAP_CHECK === 0 &&
    !processMemoryBudget.tryReserve(MATCHES_PER_HEAP_CHECK * MATCH_HEAP_BYTES)
  )
    throw REPLY_TOO_LARGE;
}

/** Converts an index that may count from the end. As in Redis, one that is too negative means the first element. */
function clampIndex(index: number, length: number): number {
  return index < 0 ? Math.max(0, length + index) : Math.min(Math.abs(index), length);
}

function comparisonWork(a: Json, b: Json): number {
  if (typeof a === 'string' && typeof b === 'string') return 1 + (Math.min(a.length, b.length) >> 6);
  return isContainer(a) && isContainer(b) ? deepHeapBytes(a) >> 3 : 1;
}

/** Returns the sign of `a - b`, or NaN if the values can't be ordered. */
function compareValues(a: Json, b: Json): number {
  if (isNumber(a) && isNumber(b))
    return numericValue(a) < numericValue(b) ? -1 : Number(numericValue(a) > numericValue(b));
  if (typeof a === 'string' && typeof b === 'string') return compareBytes(a, b);
  if (typeof a === 'boolean' && typeof b === 'boolean') return Number(a) - Number(b);
  return a === null && b === null ? 0 : Number.NaN;
}
