/**
 * Generates JS for table constructors with constant field names, such as `{x = 1, y = f()}`. Each field's hash slot is
 * known at compile time, so the table is created with all keys in place, and setting a field is a plain assignment.
 */

import { argA, argB, argC, decodeFloatingByte, OP, opOf } from '../code/proto.ts';
import { computeLayout } from '../value/constructor-layout.ts';
import type { CodeWriter, ConstructorField } from './code-writer.ts';

/**
 * The largest field count that a NEWTABLE instruction stores exactly. Larger counts are rounded, so we can't tell how
 * many fields a larger constructor has.
 */
const MAX_EXACT_FIELD_COUNT = 15;

/**
 * Maps the pc of each of a constructor's `count` SETTABLE instructions to its field name. Undefined unless all names
 * are constant and distinct.
 */
function findFieldStores(writer: CodeWriter, table: number, count: number): Map<number, string> | undefined {
  const stores = new Map<number, string>();
  const names = new Set<string>();
  const { code } = writer.proto;
  for (let pc = writer.pc + 1; pc < code.length && stores.size < count; pc++) {
    const instruction = code[pc]!;
    if (opOf(instruction) !== OP.SETTABLE || argA(instruction) !== table) continue;
    const name = writer.constantStringOf(argB(instruction));
    if (name === undefined || names.has(name)) return undefined;
    names.add(name);
    stores.set(pc, name);
  }
  return stores.size === count ? stores : undefined;
}

/** NEWTABLE: creates a table, with a precomputed hash layout if possible. */
export function writeNewTable(writer: CodeWriter, instruction: number): void {
  const count = decodeFloatingByte(argC(instruction));
  const arraySize = decodeFloatingByte(argB(instruction));
  const stores =
    count > 0 && count <= MAX_EXACT_FIELD_COUNT
      ? findFieldStores(writer, argA(instruction), count)
      : undefined;
  if (stores === undefined) {
    writer.writeRegister(argA(instruction), `new T(${arraySize},${count})`);
    return;
  }
  const fieldNames = [...stores.values()];
  const { nodes, lastFree, valueIndexes, isCollisionFree } = computeLayout(fieldNames);
  [...stores.keys()].forEach((pc, index) => {
    writer.constructorFieldsByPc.set(pc, {
      fieldNames,
      index,
      valueIndex: valueIndexes[index]!,
      isCollisionFree,
    });
  });
  const texts = nodes.map((slot) => (typeof slot === 'string' ? writer.constantCode(slot) : String(slot)));
  writer.writeRegister(argA(instruction), `new T(${arraySize},0).withNodes([${texts}],${lastFree})`);
}

/** Emits a SETTABLE that initialises a field of a table with a precomputed layout. */
export function writeField(
  writer: CodeWriter,
  instruction: number,
  { fieldNames, index, valueIndex, isCollisionFree }: ConstructorField,
): void {
  const table = writer.registerAsVariable(argA(instruction), 'x');
  const value = writer.operand(argC(instruction));
  if (isCollisionFree) {
    writer.emit(`${table}.nodes[${valueIndex}]=${value};`);
    return;
  }
  const name = writer.constantCode(fieldNames[index]);
  const slow = `setLaidOut(${table},[${fieldNames.map((each) => writer.constantCode(each))}],${index},${valueIndex},${value})`;
  writer.emit(
    `if((n=${table}.nodes)[${valueIndex - 1}]===${name}&&${value}!==undefined)n[${valueIndex}]=${value};else ${slow};`,
  );
}
