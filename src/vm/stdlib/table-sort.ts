/**
 * `table.sort`. It reproduces ltablib.c's quicksort exactly, so comparators see the same pairs in the same order, and
 * "invalid order function" is raised at the same point. There is a plain form and a generator form.
 */
import { badType, LuaError, raise } from '../error/error.ts';
import { READONLY_MESSAGE } from '../runtime/access.ts';
import { checkTable } from '../runtime/argument.ts';
import type { DualFormBuiltin, LuaHost } from '../runtime/builtin.ts';
import { lessThanGenerator } from '../runtime/generator-metamethod.ts';
import {
  firstResult,
  type GeneratorOf,
  isTruthy,
  type LuaFunction,
  type LuaTable,
  type LuaValue,
  NO_VALUES,
} from '../value/value.ts';

type LessThanComparator = (a: LuaValue, b: LuaValue) => boolean;
type LessThanGeneratorComparator = (a: LuaValue, b: LuaValue) => GeneratorOf<boolean>;

/** Creates the `table.sort(t, less)` builtin. */
export function makeSort(host: LuaHost): DualFormBuiltin {
  return {
    plain(...args) {
      const { table, length, comparator } = prepareSort(host, args);
      if (comparator === undefined && sortHomogeneous(table, length)) return NO_VALUES;
      const less: LessThanComparator =
        comparator === undefined
          ? (a, b) => host.lessThan(a, b)
          : (a, b) => isTruthy(firstResult(host.callWithTwoArgs(comparator, a, b)));
      sortRange(table, 1, length, less);
      return NO_VALUES;
    },
    *generator(...args) {
      const { table, length, comparator } = prepareSort(host, args);
      if (comparator === undefined && sortHomogeneous(table, length)) return NO_VALUES;
      const less: LessThanGeneratorComparator =
        comparator === undefined
          ? (a, b) => lessThanGenerator(host, a, b)
          : function* (a, b) {
              return isTruthy(firstResult(yield* host.callGenerator(comparator, a, b)));
            };
      yield* sortRangeGenerator(table, 1, length, less);
      return NO_VALUES;
    },
  };
}

interface SortJob {
  readonly table: LuaTable;
  readonly length: number;
  readonly comparator: LuaFunction | undefined;
}

function prepareSort(host: LuaHost, args: readonly LuaValue[]): SortJob {
  const table = checkTable(1, args[0], args.length);
  const comparator = args[1];
  if (comparator !== undefined && typeof comparator !== 'function') badType(2, 'function', comparator);
  const length = table.length();
  host.chargeFuel(length);
  return { table, length, comparator };
}

/**
 * Fast path for an array of only strings, or only numbers other than NaN and -0. Equal elements are then
 * indistinguishable, so JS's sort gives the same result. Returns false if it doesn't apply.
 */
function sortHomogeneous(table: LuaTable, length: number): boolean {
  if (length < 2 || table.readonly) return false;
  const values: LuaValue[] = [];
  const kind = typeof table.getNumber(1);
  if (kind !== 'string' && kind !== 'number') return false;
  for (let i = 1; i <= length; i++) {
    const value = table.getNumber(i);
    if (typeof value !== kind || Number.isNaN(value) || Object.is(value, -0)) return false;
    values.push(value);
  }
  if (kind === 'number') values.sort((a, b) => (a as number) - (b as number));
  else values.sort((a, b) => ((a as string) < (b as string) ? -1 : a === b ? 0 : 1));
  for (let i = 1; i <= length; i++) table.setNumber(i, values[i - 1]);
  return true;
}

/** Reads an element. Elements are always reread, because a comparator may modify the table. */
function getElement(table: LuaTable, i: number): LuaValue {
  const { array } = table;
  return i > 0 && i < array.length ? array[i] : table.getNumber(i);
}

function setElement(table: LuaTable, i: number, value: LuaValue): void {
  const { array } = table;
  if (i > 0 && i < array.length) array[i] = value;
  else table.setNumber(i, value);
}

function swap(table: LuaTable, i: number, a: LuaValue, j: number, b: LuaValue): void {
  if (table.readonly) throw new LuaError(READONLY_MESSAGE);
  setElement(table, i, a);
  setElement(table, j, b);
}

function throwInvalidOrder(): never {
  return raise('invalid order function for sorting');
}

/** auxsort in ltablib.c. It only recurses into the smaller partition, so the depth is O(log n). */
function sortRange(table: LuaTable, low: number, high: number, less: LessThanComparator): void {
  let l = low;
  let u = high;
  while (l < u) {
    let i = medianOfThree(table, l, u, less);
    if (u - l <= 2) break;
    i = partition(table, l, u, i, less);
    if (i - l < u - i) {
      sortRange(table, l, i - 1, less);
      l = i + 1;
    } else {
      sortRange(table, i + 1, u, less);
      u = i - 1;
    }
  }
}

/** Orders t[l], the middle element and t[u] (median of three). Returns the middle index. */
function medianOfThree(table: LuaTable, l: number, u: number, less: LessThanComparator): number {
  let a = getElement(table, l);
  let b = getElement(table, u);
  if (less(b, a)) swap(table, l, b, u, a);
  if (u - l === 1) return l;
  const i = Math.floor((l + u) / 2);
  b = getElement(table, i);
  a = getElement(table, l);
  if (less(b, a)) swap(table, i, a, l, b);
  else {
    a = getElement(table, u);
    if (less(a, b)) swap(table, i, a, u, b);
  }
  return i;
}

function partition(table: LuaTable, l: number, u: number, middle: number, less: LessThanComparator): number {
  const pivot = getElement(table, middle);
  swap(table, middle, getElement(table, u - 1), u - 1, pivot);
  let i = l;
  let j = u - 1;
  for (;;) {
    let a = getElement(table, ++i);
    while (less(a, pivot)) {
      if (i > u) throwInvalidOrder();
      a = getElement(table, ++i);
    }
    let b = getElement(table, --j);
    while (less(pivot, b)) {
      if (j < l) throwInvalidOrder();
      b = getElement(table, --j);
    }
    if (j < i) break;
    swap(table, i, b, j, a);
  }
  const last = getElement(table, u - 1);
  swap(table, u - 1, getElement(table, i), i, last);
  return i;
}

function* sortRangeGenerator(
  table: LuaTable,
  low: number,
  high: number,
  less: LessThanGeneratorComparator,
): GeneratorOf<void> {
  let l = low;
  let u = high;
  while (l < u) {
    let i = yield* medianOfThreeGenerator(table, l, u, less);
    if (u - l <= 2) break;
    i = yield* partitionGenerator(table, l, u, i, less);
    if (i - l < u - i) {
      yield* sortRangeGenerator(table, l, i - 1, less);
      l = i + 1;
    } else {
      yield* sortRangeGenerator(table, i + 1, u, less);
      u = i - 1;
    }
  }
}

function* medianOfThreeGenerator(
  table: LuaTable,
  l: number,
  u: number,
  less: LessThanGeneratorComparator,
): GeneratorOf<number> {
  let a = getElement(table, l);
  let b = getElement(table, u);
  if (yield* less(b, a)) swap(table, l, b, u, a);
  if (u - l === 1) return l;
  const i = Math.floor((l + u) / 2);
  b = getElement(table, i);
  a = getElement(table, l);
  if (yield* less(b, a)) swap(table, i, a, l, b);
  else {
    a = getElement(table, u);
    if (yield* less(a, b)) swap(table, i, a, u, b);
  }
  return i;
}

function* partitionGenerator(
  table: LuaTable,
  l: number,
  u: number,
  middle: number,
  less: LessThanGeneratorComparator,
): GeneratorOf<number> {
  const pivot = getElement(table, middle);
  swap(table, middle, getElement(table, u - 1), u - 1, pivot);
  let i = l;
  let j = u - 1;
  for (;;) {
    let a = getElement(table, ++i);
    while (yield* less(a, pivot)) {
      if (i > u) throwInvalidOrder();
      a = getElement(table, ++i);
    }
    let b = getElement(table, --j);
    while (yield* less(pivot, b)) {
      if (j < l) throwInvalidOrder();
      b = getElement(table, --j);
    }
    if (j < i) break;
    swap(table, i, b, j, a);
  }
  const last = getElement(table, u - 1);
  swap(table, u - 1, getElement(table, i), i, last);
  return i;
}
