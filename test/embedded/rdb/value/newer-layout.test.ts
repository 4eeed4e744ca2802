/**
 * Tests the RDB layouts of servers newer than Redis 8.0.
 *
 * A fixture that is written by hand repeats any misreading of the format, so the files in real-files come from a real
 * server. For Redis 8.10, Redis 8.12 and Valkey 9.2, which the tests can't run, each layout was compared with two
 * independent parsers: RedisShake, and librdb (Redis) or Valkey's own source. The exception is the length before a
 * compressed bitmap, which comes from RedisShake alone.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { Crc64 } from '../../../../src/embedded/rdb/crc64.ts';
import { RdbParser } from '../../../../src/embedded/rdb/file/file-parser.ts';
import { ListpackWriter } from '../../../../src/embedded/rdb/packed/listpack-writer.ts';
import type { RdbStream, RdbValue } from '../../../../src/embedded/rdb/value/rdb-value.ts';

type Part = number | string | Buffer;

/** Concatenates bytes, short strings with their length, and buffers. */
function join(...parts: readonly Part[]): Buffer {
  return Buffer.concat(
    parts.map((part) =>
      typeof part === 'number'
        ? Buffer.of(part)
        : typeof part === 'string'
          ? join(part.length, Buffer.from(part))
          : part,
    ),
  );
}

function listpack(...items: readonly (string | number)[]): Buffer {
  const writer = new ListpackWriter();
  for (const item of items) writer.writeString(bytes(String(item)));
  return join(writer.size, writer.end());
}

/** Builds a file without a checksum, whose last key is the string `after`. */
const fileOf = (header: string, ...parts: readonly Part[]): Buffer =>
  join(Buffer.from(header), ...parts, 0, 'after', 'it', 0xff, Buffer.alloc(8));

function payloadOf(version: number, ...parts: readonly Part[]): Buffer {
  const content = join(...parts, version, 0);
  return join(content, Buffer.from(new Crc64().update(content).digest()));
}

const realFile = (name: string): Buffer => readFileSync(new URL(`real-files/${name}`, import.meta.url));

/** Parses a file one byte at a time, so that every value is also cut off at every position. */
function read(file: Buffer, skipModules = false) {
  const keys = new Map<string, RdbValue>();
  const dropped: string[] = [];
  const onDroppedData = (what: string, key: ByteString | undefined) => dropped.push(`${key}: ${what}`);
  const parser = new RdbParser({ key: (key, value) => keys.set(key, value), onDroppedData }, { skipModules });
  for (const byte of file) parser.push(Buffer.of(byte));
  parser.end();
  return { keys, dropped };
}

describe('a compact hash of Redis 8.10', () => {
  const PACKED_NAMES = join(0, listpack('age', 'name'));
  const PLAIN_NAMES = join(1, 2, 'age', 'name');

  it("is loaded from a file, with its template's field names", () => {
    const template = join(0xf2, 7, 2, 'age', 'name');
    const { keys } = read(
      fileOf('REDIS0015', template, 30, 'packed', listpack(7, 41, 'a'), 32, 'plain', 7, '42', 'b'),
    );
    expect(keys.get('packed')).toMatchObject({ pairs: ['age', '41', 'name', 'a'] });
    expect(keys.get('plain')).toMatchObject({ pairs: ['age', '42', 'name', 'b'] });
  });

  it.each([
    ['packed names and packed values', join(29, PACKED_NAMES, listpack(7, 41, 'a'))],
    ['plain names and packed values', join(29, PLAIN_NAMES, listpack(7, 41, 'a'))],
    ['packed names and plain values', join(31, PACKED_NAMES, '41', 'a')],
    ['plain names and plain values', join(31, PLAIN_NAMES, '41', 'a')],
  ])('is restored from a payload with %s', (_title, value) => {
    const engine = new Engine();
    engine.call('RESTORE', 'k', 0, payloadOf(15, value));
    expect(engine.call('HMGET', 'k', 'age', 'name')).toEqual(['41', 'a']);
    expect(engine.call('HLEN', 'k')).toBe(2);
  });

  it.each([
    [join(29, PLAIN_NAMES, listpack(7, 41)), 'the wrong number of values'],
    [join(31, 2, 2, 'age', 'name'), 'the unknown format 2'],
    [join(32, 7, '41', 'a'), 'a template that is not in the file'],
  ])('is rejected if it is corrupt (%#)', (value, problem) => {
    expect(() => new Engine().call('RESTORE', 'k', 0, payloadOf(15, value))).toThrow(problem);
  });
});

const EARLIEST_EXPIRY = Buffer.from('00d8c32cbb030000', 'hex');

// With sanitize-dump-payload, Redis 8.0 and 8.8 reply "Bad data format" to these. Without it, they usually crash.
it.each(['soon', '', '1.5', -5])('rejects a packed hash whose field expires at %j', (expiry) => {
  const hash = join(EARLIEST_EXPIRY, listpack('f', 'v', expiry));
  const problem = 'a hash field has an invalid expiry time';
  expect(() => new Engine().call('RESTORE', 'k', 0, payloadOf(12, 25, hash))).toThrow('ERR Bad data format');
  expect(() => read(fileOf('REDIS0012', 25, 'k', hash))).toThrow(problem);
});

describe('a key whose type tidelock lacks', () => {
  const EMPTY_ROARING_BITMAP = join(8, Buffer.alloc(8));

  describe.each([
    ['REDIS0017', 33, join(9, EMPTY_ROARING_BITMAP), 'a compressed bitmap', 'compressed bitmaps'],
    [
      'REDIS0017',
      34,
      join(EARLIEST_EXPIRY, listpack('a', 4102444800000, 'b', 0)),
      'a set with expiring members',
      'sets with expiring members',
    ],
    [
      'REDIS0017',
      35,
      join(EARLIEST_EXPIRY, 2, 1, 'a', 0, 'b'),
      'a set with expiring members',
      'sets with expiring members',
    ],
    [
      'VALKEY081',
      23,
      join(2, '/a', 1, 'f', 'v', '/a/b', 2, 'f', 'v', 'g', 'w'),
      'a path hash',
      'path hashes',
    ],
  ])('%s, type %d', (header, type, value, singular, plural) => {
    const file = fileOf(header, type, 'new', value);

    it('is refused with an error that names the key, its type and skipModules', () => {
      expect(() => read(file)).toThrow(
        `the key "new" is ${singular}, which tidelock does not support. To load everything else, set skipModules`,
      );
    });

    it('is skipped and reported with skipModules', () => {
      expect(read(file, true)).toEqual({ keys: new Map([['after', 'it']]), dropped: [`new: ${plural}`] });
    });

    it('is refused by RESTORE with an error that names its type', () => {
      const payload = payloadOf(Number(header.slice(-3)), type, value);
      expect(() => new Engine().call('RESTORE', 'k', 0, payload)).toThrow(
        `ERR Bad data format (the value is ${singular}, which tidelock does not support)`,
      );
    });
  });

  it('is skipped in a file of Redis 8.8 that contains an array', () => {
    // ARINSERT array a-string-that-is-long 7 1.5 x, ARSET array 5000000000 far, SET after it
    const file = realFile('redis-8.8-array.rdb');
    expect(() => read(file)).toThrow('the key "array" is an array, which tidelock does not support');
    expect(read(file, true)).toEqual({ keys: new Map([['after', 'it']]), dropped: ['array: arrays'] });
  });

  it('is refused even with skipModules if its layout is unknown', () => {
    expect(() => read(fileOf('REDIS0018', 40, 'new', 0), true)).toThrow(
      'the key "new" has the unknown type 40',
    );
    expect(() => read(fileOf('REDIS0008', 6, 'k'), true)).toThrow('can be neither loaded nor skipped');
  });
});

describe('RESTORE without compat', () => {
  it.each([11, 16, 17, 18, 79, 80, 81, 82, 200])('accepts a string with RDB version %d', (version) => {
    const engine = new Engine();
    engine.call('RESTORE', 'k', 0, payloadOf(version, 0, 'text'));
    expect(engine.call('GET', 'k')).toBe('text');
  });

  it('names a type that it does not know', () => {
    expect(() => new Engine().call('RESTORE', 'k', 0, payloadOf(18, 40, 0))).toThrow(
      'ERR Bad data format (tidelock cannot read this payload of RDB version 18: unknown value type 40',
    );
  });

  it('verifies the checksum of a newer payload, unless it is zero', () => {
    const engine = new Engine();
    const payload = payloadOf(18, 0, 'text');
    expect(() => engine.call('RESTORE', 'k', 0, payload.fill(1, payload.length - 8))).toThrow(
      'checksum are wrong',
    );
    expect(engine.call('RESTORE', 'k', 0, payload.fill(0, payload.length - 8))).toBe('OK');
  });
});

it('needs skipModules to load a key without its module metadata or its protection from eviction, and reports what it drops', () => {
  const metadata = join(0xf3, 1, Buffer.from('kmet'), 2, 5, 0);
  const file = fileOf('REDIS0017', 0xf1, metadata);
  expect(() => read(fileOf('REDIS0017', metadata))).toThrow(
    /after.* would lose the metadata that modules.*set skipModules/,
  );
  expect(() => read(fileOf('REDIS0017', 0xf1))).toThrow(
    /after.* would lose the protection from eviction.*set skipModules/,
  );
  expect(read(file, true)).toEqual({
    keys: new Map([['after', 'it']]),
    dropped: ['after: the protection from eviction', 'after: the metadata that modules attached'],
  });
});

it('reads a stream of Redis 8.8 with XADD IDMP producers and pending entries that no consumer owns', () => {
  // Two entries that the consumer c has read, XNACK of the first, XCFGSET IDMP-MAXSIZE 10, and an XADD with IDMP.
  const { keys } = read(realFile('redis-8.8-stream.rdb'));
  const { nodes, groups, producers } = keys.get('s') as RdbStream;
  const ms = 32_503_680_000_000;
  expect(nodes[0]?.().fields).toEqual([
    ['f', 'v'],
    ['f', 'w'],
    ['f', 'x'],
  ]);
  expect(
    groups[0]?.consumers.map(({ name, pending }) => [name, [...pending].map(({ id }) => id.ms)]),
  ).toEqual([['c', [ms]]]);
  expect([...(groups[0]?.unassignedEntries ?? [])].map(({ id }) => id.ms)).toEqual([1]);
  expect(producers).toMatchObject({ maxSize: 10, messages: [['producer', 'message', { ms, seq: 1 }]] });
  expect(keys.get('after')).toBe('it');
});
