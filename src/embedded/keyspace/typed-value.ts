/**
 * TypedValue: the closed union of the value classes. Code that must handle every data type, such as the RDB and AOF
 * writers, switches on its `type` without a default, so that a missing case is a type error. The database itself only
 * knows the `ObjectValue` interface, which lets each class load on first use.
 */
import type { HashValue } from './value/hash.ts';
import type { ListValue } from './value/list.ts';
import type { SetValue } from './value/set.ts';
import type { Stream } from './value/stream/stream.ts';
import type { StringBuffer } from './value/string-buffer.ts';
import type { ModuleTypeName, ModuleValue, ObjectValue, TypeName } from './value/value.ts';
import type { ZSetValue } from './value/zset.ts';

type ValueClasses = {
  string: StringBuffer;
  list: ListValue;
  set: SetValue;
  zset: ZSetValue;
  hash: HashValue;
  stream: Stream;
} & { [Name in ModuleTypeName]: ModuleValue<Name> };

export type TypedValue = ValueClasses[TypeName];

/** Narrows a stored object to the union of the value classes. */
export function asTypedValue(value: ObjectValue): TypedValue {
  return value as TypedValue;
}
