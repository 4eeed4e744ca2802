/**
 * Tests the RDB layouts of Redis 8.6 to 8.10. These servers are not available here, so the layouts follow their source
 * code.
 */
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../src/base/bytes.ts';
import { RdbParser } from '../../../../src/embedded/rdb/file/file-parser.ts';
import { ListpackWriter } from '../../../../src/embedded/rdb/packed/listpack-writer.ts';
import { RDB_TYPE } from '../../../../src/embedded/rdb/rdb-format.ts';
import { RdbWriter } from '../../../../src/embedded/rdb/rdb-writer.ts';
import type { RdbStream, RdbValue } from '../../../../src/embedded/rdb/value/rdb-value.ts';

const text = (writer: RdbWriter, ...words: string[]): void => {
  for (const word of words) writer.writeString(bytes(word));
};

/** Reads a file of version 15 without a checksum. */
function read(write: (writer: RdbWriter) => void): ReadonlyMap<ByteString, RdbValue> {
  const writer = new RdbWriter();
  writer.writeRaw(Buffer.from('REDIS0015'));
  write(writer);
  writer.writeByte(0xff);
  writer.writeRaw(new Uint8Array(8));
  const keys = new Map<ByteString, RdbValue>();
  const parser = new RdbParser({ key: (key, value) => keys.set(key, value) });
  parser.push(Buffer.from(writer.view()));
  parser.end();
  return keys;
}

function listpack(...items: (string | number)[]): Buffer {
  const writer = new ListpackWriter();
  for (const item of items) writer.writeString(bytes(String(item)));
  return Buffer.from(writer.end());
}

describe('RDB layouts of Redis 8.6 to 8.10', () => {
  it('reads hashes that share their field names through a template', () => {
    const keys = read((writer) => {
      writer.writeByte(0xf2);
      writer.writeLength(7);
      writer.writeLength(2);
      text(writer, 'name', 'age');
      writer.writeByte(RDB_TYPE.hashTemplateListpack);
      text(writer, 'packed');
      writer.writeBufferAsString(listpack(7, 'ann', 41));
      writer.writeByte(RDB_TYPE.hashTemplateArray);
      text(writer, 'plain');
      writer.writeLength(7);
      text(writer, 'bob', '42');
    });
    expect(keys.get(bytes('packed'))).toMatchObject({ pairs: ['name', 'ann', 'age', '41'] });
    expect(keys.get(bytes('plain'))).toMatchObject({ pairs: ['name', 'bob', 'age', '42'] });
  });

  it('reads template-encoded hashes from a DUMP payload, where the field names are stored with the values', () => {
    const keys = read((writer) => {
      writer.writeByte(29);
      text(writer, 'packed');
      writer.writeBufferAsString(listpack('name', 'ann', 'age', 41));
      writer.writeByte(31);
      text(writer, 'plain');
      writer.writeLength(2);
      text(writer, 'name', 'bob', 'age', '42');
    });
    expect(keys.get(bytes('packed'))).toMatchObject({ pairs: ['name', 'ann', 'age', '41'] });
    expect(keys.get(bytes('plain'))).toMatchObject({ pairs: ['name', 'bob', 'age', '42'] });
  });

  it('skips module metadata that is attached to a key', () => {
    const keys = read((writer) => {
      writer.writeByte(0xf3);
      writer.writeLength(1);
      writer.writeRaw(Buffer.from('kmet'));
      writer.writeRaw(Buffer.of(2, 5, 0));
      writer.writeByte(RDB_TYPE.string);
      text(writer, 'k', 'v');
    });
    expect([...keys]).toEqual([['k', 'v']]);
  });

  it('reads streams that contain XADD IDMP producers and pending entries that no consumer owns', () => {
    const id = (writer: RdbWriter, ms: number): void => {
      writer.writeStreamIdPart(ms);
      writer.writeStreamIdPart(0);
    };
    const keys = read((writer) => {
      writer.writeByte(RDB_TYPE.stream5);
      text(writer, 's');
      writer.writeLength(1);
      writer.writeLength(16);
      id(writer, 1);
      writer.writeBufferAsString(listpack(2, 0, 1, 'f', 0, 2, 0, 0, 'v', 4, 2, 1, 0, 'w', 4));
      for (const number of [2, 2, 0, 1, 0, 0, 0, 2]) writer.writeLength(number);
      writer.writeLength(1);
      text(writer, 'g');
      for (const number of [2, 0, 2, 2]) writer.writeLength(number);
      for (const ms of [1, 2]) {
        id(writer, ms);
        writer.writeInt64(1000);
        writer.writeLength(1);
      }
      writer.writeLength(1);
      text(writer, 'c');
      writer.writeInt64(5);
      writer.writeInt64(6);
      writer.writeLength(1);
      id(writer, 2);
      writer.writeLength(1);
      id(writer, 1);
      for (const number of [100, 10, 1]) writer.writeLength(number);
      text(writer, 'producer');
      writer.writeLength(1);
      text(writer, 'message');
      for (const number of [2, 0, 1, 0]) writer.writeLength(number);
      writer.writeByte(RDB_TYPE.string);
      text(writer, 'after', 'it');
    });
    const stream = keys.get(bytes('s')) as RdbStream;
    expect(stream.nodes[0]?.().fields).toEqual([
      ['f', 'v'],
      ['f', 'w'],
    ]);
    expect(
      stream.groups[0]?.consumers.map(({ name, pending }) => [
        name,
        [...pending].map((entry) => entry.id.ms),
      ]),
    ).toEqual([['c', [2]]]);
    expect([...(stream.groups[0]?.unassignedEntries ?? [])].map(({ id }) => id.ms)).toEqual([1]);
    expect(stream.producers).toMatchObject({ maxSize: 10, messages: [['producer', 'message', { ms: 2 }]] });
    expect(keys.get(bytes('after'))).toBe('it');
  });

  it('rejects a value that can be neither loaded nor skipped', () => {
    const write = (writer: RdbWriter): void => {
      writer.writeByte(RDB_TYPE.moduleOld);
      text(writer, 'k');
    };
    expect(() => read(write)).toThrow('can be neither loaded nor skipped');
  });
});
