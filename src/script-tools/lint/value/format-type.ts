/** Formats a value's type in the LuaCATS notation of lua-language-server, such as `string|false` or `string[]`. */
import { ALL_TYPES, BOOLEAN, type TableFacts, TYPE, type Value } from './value.ts';

const TYPE_NAMES: readonly (readonly [bits: number, name: string])[] = [
  [TYPE.number, 'number'],
  [TYPE.string, 'string'],
  [BOOLEAN, 'boolean'],
  [TYPE.true, 'true'],
  [TYPE.function, 'function'],
  [TYPE.other, 'userdata'],
  [TYPE.false, 'false'],
  [TYPE.nil, 'nil'],
];

const ANY_TYPE_NAME = 'any';

/** Formats a value's type. An unknown value is `any`. */
export function formatType(value: Value): string {
  return typeNames(value).join('|');
}

function typeNames({ types, table }: Value): readonly string[] {
  if (types === ALL_TYPES) return [ANY_TYPE_NAME];
  const names = (types & TYPE.table) === 0 ? [] : [formatTableType(table)];
  let rest = types;
  for (const [bits, name] of TYPE_NAMES) {
    if ((rest & bits) !== bits) continue;
    rest &= ~bits;
    names.push(name);
  }
  return names;
}

/** Formats the union of several values' types. */
export function formatUnionType(values: readonly Value[]): string {
  const names = new Set(values.flatMap((value) => typeNames(value)));
  return names.has(ANY_TYPE_NAME) ? ANY_TYPE_NAME : [...names].join('|');
}

function formatTableType(table: TableFacts | undefined): string {
  if (table?.kind === 'arguments') return 'string[]';
  if (table?.kind === 'status') return '{ ok: string }';
  if (table?.kind !== 'list') return 'table';
  const { items, element } = table;
  if (items !== undefined) return `[${items.map(formatType).join(', ')}]`;
  const text = formatType(element);
  return text.includes('|') ? `(${text})[]` : `${text}[]`;
}
