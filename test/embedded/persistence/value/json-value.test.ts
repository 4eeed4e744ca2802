/** Loads JSON documents in each format version of Redis's module. tidelock itself only writes version 3. */
import { describe, expect, it } from 'vitest';
import { bytes, toBuffer } from '../../../../src/base/bytes.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { appendPayloadFooter } from '../../../../src/embedded/rdb/dump-payload.ts';
import { OPCODE, RDB_TYPE } from '../../../../src/embedded/rdb/rdb-format.ts';
import { RdbWriter } from '../../../../src/embedded/rdb/rdb-writer.ts';
import { JSON_MODULE_ID } from '../../../../src/embedded/rdb/value/read-json.ts';
import { ITEM_TAG } from '../../../../src/embedded/rdb/value/vector-format.ts';

const DOCUMENT = '{"a":1,"b":[2,3]}';
/** The same document, from appendix A of RFC 8949. */
const DOCUMENT_AS_CBOR = Buffer.from('a26161016162820203', 'hex').latin1Slice();
const VERSION_MASK = 0x3ffn;

function encodeValue(version: number, content: string): Buffer {
  const writer = new RdbWriter();
  writer.writeUint64((JSON_MODULE_ID & ~VERSION_MASK) | BigInt(version));
  writer.writeByte(ITEM_TAG.string);
  writer.writeString(bytes(content));
  // Version 2 continues with the number of search indexes.
  if (version === 2) writer.writeRaw(Buffer.of(ITEM_TAG.unsigned, 0));
  writer.writeByte(ITEM_TAG.end);
  return Buffer.from(writer.view());
}

function dumpPayloadOf(value: Buffer): Buffer {
  return toBuffer(appendPayloadFooter(Buffer.concat([Buffer.of(RDB_TYPE.module), value])));
}

/** Builds a snapshot with the key `k`, and without a checksum. */
function snapshotOf(value: Buffer): Buffer {
  const header = [Buffer.from('REDIS0012'), Buffer.of(RDB_TYPE.module, 1), Buffer.from('k')];
  return Buffer.concat([...header, value, Buffer.of(OPCODE.end), Buffer.alloc(8)]);
}

describe.each([
  { version: 2, content: DOCUMENT },
  { version: 3, content: DOCUMENT },
  { version: 4, content: DOCUMENT_AS_CBOR },
])('a JSON document in format version $version', ({ version, content }) => {
  const value = encodeValue(version, content);
  const truncated = encodeValue(version, content.slice(0, -1));

  it('is loaded from a snapshot, and survives the next one', async () => {
    await using engine = await Engine.load(snapshotOf(value));
    expect(engine.call('JSON.GET', 'k')).toBe(DOCUMENT);
    engine.call('DEBUG', 'RELOAD');
    expect(engine.call('JSON.GET', 'k')).toBe(DOCUMENT);
  });

  it('is accepted by RESTORE', () => {
    const engine = new Engine();
    engine.call('RESTORE', 'k', 0, dumpPayloadOf(value));
    expect(engine.call('JSON.GET', 'k')).toBe(DOCUMENT);
  });

  it('is rejected, not skipped, if it is truncated', async () => {
    await expect(Engine.load(snapshotOf(truncated))).rejects.toThrow("a JSON document can't be loaded");
    expect(() => new Engine().call('RESTORE', 'k', 0, dumpPayloadOf(truncated))).toThrow('Bad data format');
  });
});
