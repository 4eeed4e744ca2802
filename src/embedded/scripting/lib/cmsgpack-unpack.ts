/** Decodes MessagePack for `cmsgpack.unpack`. */
import {
  detachSubstring,
  LuaError,
  type LuaHost,
  LuaTable,
  type LuaValue,
  raise,
  sizeAfterAppends,
} from '../../../vm/index.ts';
import { MAX_RECORD_FIELDS, type RecordShapes } from './record-shape.ts';

/** Maximum number of results that fit on Lua's C stack. */
const MAX_RESULT_COUNT = 7999;
/** Maximum nesting depth that fits on Lua's C stack. */
const MAX_DEPTH = 3995;
const scratch = new DataView(new ArrayBuffer(8));

/** lua-cmsgpack's stack overflow error. An overflow at the start of an array has a different message. */
const TOO_MANY_RESULTS =
  'stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)';

/** State that is shared between decoding calls. */
export interface DecodeContext {
  readonly host: LuaHost;
  /** The shapes of previously decoded maps. */
  readonly shapes: RecordShapes;
}

/** Reads items until `limit` or the end of the data. */
export function unpackItems(
  decoding: DecodeContext,
  data: string,
  limit: number,
  offset: number,
): { values: LuaValue[]; end: number } {
  const cursor = new MsgpackReader(decoding, data, offset);
  const values: LuaValue[] = [];
  while (cursor.offset < data.length && values.length < limit) {
    if (values.length >= MAX_RESULT_COUNT) raise(TOO_MANY_RESULTS);
    values.push(cursor.readValue());
  }
  return { values, end: cursor.offset };
}

/** A table that is still being decoded. */
interface Frame {
  readonly table: LuaTable;
  readonly isFull: boolean;
  /** The key that probably comes next in this map, predicted from maps that were decoded earlier. */
  readonly predictedKey: string | undefined;
  put(value: LuaValue): void;
}

/** Arrays up to this length are preallocated. Longer ones aren't, because nested headers can claim any length. */
const MAX_PREALLOCATED_ELEMENTS = 256;

class ArrayFrame implements Frame {
  table: LuaTable;
  readonly predictedKey = undefined;
  readonly #length: number;
  #count = 0;
  #isPreallocated: boolean;

  constructor(length: number) {
    this.#length = length;
    this.#isPreallocated = length <= MAX_PREALLOCATED_ELEMENTS;
    this.table = new LuaTable(this.#isPreallocated ? sizeAfterAppends(length) : 0);
  }

  get isFull(): boolean {
    return this.#count === this.#length;
  }

  put(value: LuaValue): void {
    this.#count++;
    if (value !== undefined) this.table.setNumber(this.#count, value);
    else if (this.#isPreallocated) this.#rebuildIncrementally();
  }

  /**
   * Rebuilds the preallocated table by inserting one element at a time, as lua-cmsgpack does. This matters once the
   * array contains a nil, because `#` then depends on how the table grew.
   */
  #rebuildIncrementally(): void {
    const before = this.table;
    this.table = new LuaTable();
    this.#isPreallocated = false;
    for (let i = 1; i < this.#count; i++) this.table.setNumber(i, before.getNumber(i));
  }
}

/** Decodes a large map directly into a Lua table. Each key is kept until its value has been decoded. */
class MapFrame implements Frame {
  readonly table = new LuaTable();
  readonly predictedKey = undefined;
  #remainingCount: number;
  #key: LuaValue = undefined;
  #hasKey = false;

  constructor(length: number) {
    this.#remainingCount = length;
  }

  get isFull(): boolean {
    return this.#remainingCount === 0;
  }

  put(value: LuaValue): void {
    if (this.#hasKey) {
      this.#remainingCount--;
      checkKey(this.#key);
      this.table.set(this.#key, value);
    } else this.#key = value;
    this.#hasKey = !this.#hasKey;
  }
}

/**
 * Decodes a small map. The Lua table is only built once all entries have been read, because it can probably reuse the
 * shape (key layout) of an earlier map.
 */
class RecordFrame implements Frame {
  readonly #shapes: RecordShapes;
  readonly #depth: number;
  readonly #length: number;
  readonly #keys: LuaValue[] = [];
  readonly #values: LuaValue[] = [];

  constructor(shapes: RecordShapes, depth: number, length: number) {
    this.#shapes = shapes;
    this.#depth = depth;
    this.#length = length;
  }

  get table(): LuaTable {
    return this.#shapes.buildTable(this.#depth, this.#keys, this.#values);
  }

  get isFull(): boolean {
    return this.#values.length === this.#length;
  }

  get predictedKey(): string | undefined {
    return this.#keys.length === this.#values.length
      ? this.#shapes.predictName(this.#depth, this.#keys.length)
      : undefined;
  }

  put(value: LuaValue): void {
    if (this.#keys.length === this.#values.length) this.#keys.push(value);
    else {
      checkKey(this.#keys.at(-1));
      this.#values.push(value);
    }
  }
}

function checkKey(key: LuaValue): void {
  if (key === undefined) throw new LuaError('table index is nil');
  if (Number.isNaN(key)) throw new LuaError('table index is NaN');
}

/** The cost of decoding an item, in fuel (the VM's unit of work). Items are charged in batches of `ITEMS_PER_FUEL_CHARGE`. */
const ITEM_FUEL = 2;
const ITEMS_PER_FUEL_CHARGE = 64;

class MsgpackReader {
  readonly #host: LuaHost;
  readonly #shapes: RecordShapes;
  readonly #data: string;
  offset: number;
  #itemCount = 0;
  /** The innermost unfinished table, which receives the next item. */
  #frame: Frame | undefined;
  /** The enclosing frames, outermost first. An explicit stack replaces recursion, because nesting may be deep. */
  readonly #outerFrames: (Frame | undefined)[] = [];
  /** Set if the last item was the header of a non-empty array or map. */
  #justOpenedFrame: Frame | undefined;

  constructor({ host, shapes }: DecodeContext, data: string, offset: number) {
    this.#host = host;
    this.#shapes = shapes;
    this.#data = data;
    this.offset = offset;
  }

  /** Reads the next value, including everything nested in it. */
  readValue(): LuaValue {
    for (;;) {
      this.#justOpenedFrame = undefined;
      if (++this.#itemCount % ITEMS_PER_FUEL_CHARGE === 0)
        this.#host.chargeFuel(ITEMS_PER_FUEL_CHARGE * ITEM_FUEL);
      let value = this.#readItem();
      if (this.#justOpenedFrame !== undefined) {
        this.#outerFrames.push(this.#frame);
        this.#frame = this.#justOpenedFrame;
        continue;
      }
      for (;;) {
        const frame = this.#frame;
        if (frame === undefined) return value;
        frame.put(value);
        if (!frame.isFull) break;
        value = frame.table;
        this.#frame = this.#outerFrames.pop();
      }
    }
  }

  /**
   * Reads a scalar, or the header of an array or map. Short strings, arrays and maps store their length in the tag
   * byte.
   */
  #readItem(): LuaValue {
    if (this.offset >= this.#data.length) throwMissingBytes();
    const tag = this.#data.charCodeAt(this.offset++);
    if (tag < 0x80) return tag;
    if (tag >= 0xe0) return tag - 256;
    if (tag < 0xa0) return this.#beginTable(tag < 0x90, tag & 15);
    return tag < 0xc0 ? this.#readBytes(tag & 31) : this.#readTagged(tag);
  }

  /** Starts an array or map. Returns the table at once if it is empty. */
  #beginTable(isMap: boolean, length: number): LuaValue {
    const depth = this.#outerFrames.length;
    if (depth >= MAX_DEPTH)
      raise(isMap ? TOO_MANY_RESULTS : 'stack overflow (in function mp_decode_to_lua_array)');
    if (length === 0) return new LuaTable();
    if (!isMap) this.#justOpenedFrame = new ArrayFrame(length);
    else if (length > MAX_RECORD_FIELDS) this.#justOpenedFrame = new MapFrame(length);
    else this.#justOpenedFrame = new RecordFrame(this.#shapes, depth, length);
    return undefined;
  }

  #readTagged(tag: number): LuaValue {
    if (tag >= 0xca && tag <= 0xd3) return this.#readNumber(tag);
    switch (tag) {
      case 0xc0:
        return undefined;
      case 0xc2:
      case 0xc3:
        return tag === 0xc3;
      case 0xd9:
      case 0xda:
      case 0xdb:
        return this.#readBytes(this.#readUnsigned(2 ** (tag - 0xd9)));
      case 0xdc:
      case 0xdd:
        return this.#beginTable(false, this.#readUnsigned(tag === 0xdc ? 2 : 4));
      case 0xde:
      case 0xdf:
        return this.#beginTable(true, this.#readUnsigned(tag === 0xde ? 2 : 4));
      default:
        return raise('Bad data format in input.');
    }
  }

  /** Reads a float, or an unsigned or signed integer of 1, 2, 4 or 8 bytes. */
  #readNumber(tag: number): number {
    if (tag === 0xca) return this.#readIntoScratch(4).getFloat32(0);
    if (tag === 0xcb) return this.#readIntoScratch(8).getFloat64(0);
    const size = 2 ** ((tag - 0xcc) & 3);
    // The library reads unsigned 64-bit integers as signed ones.
    if (size === 8) return this.#readIntoScratch(8).getInt32(0) * 2 ** 32 + scratch.getUint32(4);
    const value = this.#readUnsigned(size);
    const limit = 2 ** (8 * size - 1);
    return tag >= 0xd0 && value >= limit ? value - 2 * limit : value;
  }

  #readBytes(length: number): string {
    const start = this.offset;
    this.#skip(length);
    const name = this.#frame?.predictedKey;
    if (name !== undefined && name.length === length && this.#data.startsWith(name, start)) return name;
    return detachSubstring(this.#data.slice(start, this.offset), this.#data.length);
  }

  #skip(length: number): void {
    this.offset += length;
    if (this.offset > this.#data.length) throwMissingBytes();
  }

  #readUnsigned(size: number): number {
    const end = this.offset + size;
    if (end > this.#data.length) throwMissingBytes();
    let value = 0;
    while (this.offset < end) value = value * 256 + this.#data.charCodeAt(this.offset++);
    return value;
  }

  #readIntoScratch(size: number): DataView {
    const start = this.offset;
    this.#skip(size);
    for (let i = 0; i < size; i++) scratch.setUint8(i, this.#data.charCodeAt(start + i));
    return scratch;
  }
}

function throwMissingBytes(): never {
  return raise('Missing bytes in input.');
}
