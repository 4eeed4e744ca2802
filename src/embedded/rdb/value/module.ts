/**
 * Skips the data of Redis modules. Only the module can interpret it, but each item has a type tag, which is enough to
 * skip it. A module's 64-bit ID encodes its name (nine 6-bit characters) and a version.
 */
import type { RdbReader } from '../rdb-reader.ts';
import { ITEM_TAG } from './vector-format.ts';

const MODULE_NAME_ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
const MODULE_NAME_LENGTH = 9;
const VERSION_BITS = 10n;

/** Reads the id of a module and returns its name. */
export function readModuleName(reader: RdbReader): string {
  return readModuleId(reader).name;
}

/** Reads the id of a module, and returns its name and the version of its data format. */
export function readModuleId(reader: RdbReader): { readonly name: string; readonly version: number } {
  const id = BigInt(reader.readUint64());
  let name = '';
  for (let at = 0; at < MODULE_NAME_LENGTH; at++)
    name = MODULE_NAME_ALPHABET[Number((id >> (VERSION_BITS + BigInt(6 * at))) & 63n)] + name;
  return { name, version: Number(BigInt.asUintN(Number(VERSION_BITS), id)) };
}

/** Skips the items of a value, and returns how many there were. @throws RdbCorruptionError */
export function skipModuleItems(reader: RdbReader): number {
  let count = 0;
  for (let item = reader.readLength(); item !== ITEM_TAG.end; item = reader.readLength()) {
    if (item === ITEM_TAG.signed || item === ITEM_TAG.unsigned) reader.readUint64();
    else if (item === ITEM_TAG.float) reader.readRaw(4);
    else if (item === ITEM_TAG.double) reader.readRaw(8);
    else if (item === ITEM_TAG.string) reader.readStringAsBuffer();
    else throw reader.corruptionError(`unknown item type ${item} in module data`);
    count++;
  }
  return count;
}
