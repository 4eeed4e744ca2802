/** Counts the work that Lua's library functions do in C, from their arguments and results. */
import {
  first,
  type LuaFunction,
  type LuaResult,
  LuaTable,
  type LuaValue,
  type LuaVm,
  listOf,
} from '../../vm/index.ts';
import type { Work } from './work.ts';

/** Adds the work of a call that has returned. */
type Charge = (work: Work, args: readonly LuaValue[], result: LuaResult) => void;

const lengthOf = (value: LuaValue): number =>
  typeof value === 'string' ? value.length : value instanceof LuaTable ? value.length() : 0;

/** Charges for strings and numbers that become part of a string. */
export function chargeOperand(work: Work, value: LuaValue): void {
  if (typeof value === 'number') work.conversions++;
  else if (typeof value === 'string') work.bytes += value.length;
}

const chargeNewString: Charge = (work, _args, result) => {
  work.allocations++;
  work.bytes += lengthOf(first(result));
};

const chargeNumberArguments: Charge = (work, args) => {
  for (const value of args) if (typeof value === 'number') work.conversions++;
};

const chargeEachResult: Charge = (work, _args, result) => {
  work.shifts += listOf(result).length;
};

/** Charges for a function that examines each byte of its first argument. */
const chargeScan: Charge = (work, args, result) => {
  work.instructions += lengthOf(args[0]);
  chargeNewString(work, args, result);
};

/** Charges for `find` and `match`, which examine the subject from `init` to the end of the match. */
const chargeSearch: Charge = (work, [subject, pattern, init, isPlain], result) => {
  if (typeof subject !== 'string') return;
  const start = Number(init ?? 1) || 1;
  const from = start < 0 ? Math.max(0, subject.length + start) : start - 1;
  const [head, last] = listOf(result);
  // `match` doesn't return a position, so take the first occurrence of its first capture.
  const matchEnd = typeof head === 'string' ? subject.indexOf(head, from) + head.length : (last ?? head);
  const failureEnd = String(pattern).startsWith('^') ? from : subject.length;
  const examined = Math.max(0, (typeof matchEnd === 'number' ? matchEnd : failureEnd) - from);
  if (isPlain) work.bytes += examined;
  else work.instructions += examined;
  if (typeof head === 'string') work.allocations++;
};

/** Calls `visit` for some values and everything in their tables. Each table is entered once, so cycles are safe. */
export function forEachValue(roots: readonly LuaValue[], visit: (value: LuaValue) => void): void {
  const tables = new Set<LuaTable>();
  const enter = (value: LuaValue): void => {
    visit(value);
    if (value instanceof LuaTable) tables.add(value);
  };
  for (const value of roots) enter(value);
  for (const table of tables)
    for (let at = table.advanceCursor(0); at >= 0; at = table.advanceCursor(at)) {
      const key = table.keyAt(at);
      if (typeof key === 'string') visit(key);
      enter(table.valueAt(at));
    }
}

const chargeEncoding =
  (formatsNumbers: boolean): Charge =>
  (work, args, result) => {
    chargeNewString(work, args, result);
    forEachValue(args, (value) => {
      work.encodedValues++;
      if (formatsNumbers && typeof value === 'number') work.conversions++;
    });
  };

const chargeDecoding: Charge = (work, [text], result) => {
  work.bytes += lengthOf(text);
  forEachValue(listOf(result), (value) => {
    work.encodedValues++;
    if (value instanceof LuaTable) work.allocations++;
  });
};

/** The functions whose work is more than a call, by library. */
const CHARGES: Readonly<Record<string, Readonly<Record<string, Charge>>>> = {
  _G: {
    unpack: chargeEachResult,
    tostring: chargeNumberArguments,
    tonumber: (work, [value]) => {
      if (typeof value === 'string') work.encodedValues++;
    },
  },
  table: {
    insert: (work, args) => {
      if (args.length === 3) work.shifts += Math.max(0, lengthOf(args[0]) - Number(args[1]));
    },
    remove: (work, [table, position]) => {
      if (Number(position) >= 1) work.shifts += Math.max(0, lengthOf(table) + 1 - Number(position));
    },
    concat: (work, args, result) => {
      const [table, , from = 1, to = lengthOf(table)] = args;
      chargeNewString(work, args, result);
      for (let i = Number(from); table instanceof LuaTable && i <= Number(to); i++) {
        work.calls++;
        if (typeof table.getNumber(i) === 'number') work.conversions++;
      }
    },
    sort: (work, [table]) => {
      work.calls += Math.ceil(lengthOf(table) * Math.log2(lengthOf(table) + 1));
    },
    maxn: (work, [table]) => {
      work.shifts += lengthOf(table);
    },
  },
  string: {
    byte: chargeEachResult,
    char: chargeNewString,
    sub: chargeNewString,
    rep: chargeNewString,
    format: (work, args, result) => {
      chargeNumberArguments(work, args, result);
      chargeNewString(work, args, result);
    },
    lower: chargeScan,
    upper: chargeScan,
    reverse: chargeScan,
    gsub: chargeScan,
    gmatch: chargeScan,
    find: chargeSearch,
    match: chargeSearch,
  },
  cjson: { encode: chargeEncoding(true), decode: chargeDecoding },
  cmsgpack: { pack: chargeEncoding(false), unpack: chargeDecoding },
  struct: { pack: chargeNewString, unpack: chargeEachResult },
  redis: { call: chargeNumberArguments, pcall: chargeNumberArguments, sha1hex: chargeScan },
};

/**
 * Replaces a VM's library functions with ones that also count their work. Other VMs pay nothing for this.
 * @param currentWork returns the counts of the line that is running
 */
export function countLibraryWork(vm: LuaVm, currentWork: () => Work): void {
  for (const [libraryName, charges] of Object.entries(CHARGES)) {
    const library = vm.globals.get(libraryName) as LuaTable;
    for (const [name, charge] of Object.entries(charges))
      library.set(name, withCharge(library.get(name) as LuaFunction, charge, currentWork));
  }
}

function withCharge(original: LuaFunction, charge: Charge, currentWork: () => Work): LuaFunction {
  const { generator, resultType } = original;
  const counted: LuaFunction = (...args) => {
    // A callback changes the current line, so read it first.
    const work = currentWork();
    const result = original(...args);
    charge(work, args, result);
    return result;
  };
  counted.isBuiltin = true;
  if (resultType !== undefined) counted.resultType = resultType;
  counted.generator = generator
    ? function* (...args) {
        const work = currentWork();
        const result = yield* generator(...args);
        charge(work, args, result);
        return result;
      }
    : null;
  return counted;
}
