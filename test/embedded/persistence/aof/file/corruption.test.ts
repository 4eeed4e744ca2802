/** Tests that a truncated AOF yields a prefix of whole groups, and that a corrupt one is rejected. */
import assert from 'node:assert/strict';
import { rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../../../src/base/bytes.ts';
import type { Effect } from '../../../../../src/embedded/core/command/effect.ts';
import { type CommandGroup, readAofFile } from '../../../../../src/embedded/persistence/aof/file/aof-file.ts';
import {
  Batch,
  CHECKSUM_LINE_LENGTH,
  formatChecksumLine,
} from '../../../../../src/embedded/persistence/aof/file/batch.ts';
import { checksumOf } from '../../../../../src/embedded/persistence/aof/file/checksum.ts';
import { CommandReader } from '../../../../../src/embedded/persistence/aof/file/command-reader.ts';
import { runProcedureSync } from '../../../../../src/embedded/persistence/disk/disk-operation.ts';
import { createTemporaryDirectory } from '../../../../support/temporary-directory.ts';

const dir = createTemporaryDirectory();
const path = join(dir, 'log.aof');

const effect = (...argv: string[]): Effect => ({ db: 0, argv: argv.map(bytes) });
const GROUPS: readonly (readonly Effect[])[] = [
  [effect('SET', 'a', '1')],
  [effect('SET', 'b', '2'), effect('INCR', 'n')],
  [effect('RPUSH', 'l', '\r\n*1\r\n', '#SUM:')],
  [effect('DEL', 'a'), effect('DEL', 'b'), effect('SET', 'c', 'x'.repeat(40))],
];

/** Writes one checksummed batch per group, as one turn of the event loop does. */
function withChecksums(groups = GROUPS, syncedBytes = 0): Buffer {
  const batch = new Batch();
  const pieces: Buffer[] = [];
  for (const group of groups) {
    batch.add(group, { syncedBytes });
    pieces.push(Buffer.from(batch.seal()));
    batch.clear();
  }
  return Buffer.concat(pieces);
}

/** The same without checksums, as redis-server writes it. */
function withoutChecksums(groups = GROUPS): Buffer {
  return Buffer.from(
    withChecksums(groups)
      .latin1Slice()
      .replace(/#SUM:[0-9a-f]{8}:[0-9a-f]{8}\r\n/g, ''),
    'latin1',
  );
}

function request(argv: readonly string[]): string {
  return `*${argv.length}\r\n${argv.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
}

/** redis-server truncates an AOF after the last complete command outside an open transaction. */
function keptByRedis(content: Buffer): Buffer {
  const reader = new CommandReader(content);
  let kept = 0;
  let isOpen = false;
  for (let found = reader.next(); found === 'command' || found === 'note'; found = reader.next()) {
    if (found === 'note') continue;
    const [name] = reader.argv;
    isOpen = name === 'MULTI' || (isOpen && name !== 'EXEC');
    if (!isOpen) kept = reader.offset;
  }
  return content.subarray(0, kept);
}

async function read(content: Buffer): Promise<{ found: string[]; state: string; intactBytes: number }> {
  // Overwriting a file makes ext4 flush it to disk.
  rmSync(path, { force: true });
  writeFileSync(path, content);
  const found: string[] = [];
  const visit = (group: CommandGroup): void => {
    const args = group.filter(([name]) => name !== ('SELECT' as ByteString));
    if (args.length > 0) found.push(JSON.stringify(args));
  };
  const { state, intactBytes } = runProcedureSync(readAofFile(path, visit));
  return { found, state, intactBytes };
}

const EXPECTED = GROUPS.map((group) => JSON.stringify(group.map(({ argv }) => argv)));

describe('reading an AOF', () => {
  it.each([
    ['with checksums', withChecksums()],
    ['without', withoutChecksums()],
    [
      'continued by redis-server',
      Buffer.concat([withChecksums(GROUPS.slice(0, 2)), withoutChecksums(GROUPS.slice(2))]),
    ],
    [
      'started by redis-server',
      Buffer.concat([withoutChecksums(GROUPS.slice(0, 2)), withChecksums(GROUPS.slice(2))]),
    ],
  ])(
    'yields only complete commands and transactions when it is truncated at any byte (AOF: %s)',
    async (_how, content) => {
      expect(await read(content)).toMatchObject({ found: EXPECTED, state: 'whole' });
      for (let length = 0; length < content.length; length++) {
        const { found, state, intactBytes } = await read(content.subarray(0, length));
        assert.deepEqual(found, EXPECTED.slice(0, found.length));
        expect(intactBytes).toBeLessThanOrEqual(length);
        assert.deepEqual([length, state], [length, intactBytes === length ? 'whole' : 'cut']);
        const padded = await read(Buffer.concat([content.subarray(0, length), Buffer.alloc(700)]));
        assert.deepEqual(padded.found, EXPECTED.slice(0, padded.found.length));
        assert.deepEqual([length, padded.state], [length, 'cut']);
      }
    },
  );

  it('yields every acknowledged write when it was truncated and then continued by redis-server', async () => {
    const before = withChecksums(GROUPS.slice(0, 1));
    const batch = new Batch();
    for (const group of GROUPS.slice(1)) batch.add(group);
    batch.add([effect('SET', 'zeros', '\0'.repeat(600))]);
    const content = Buffer.concat([before, batch.seal()]);
    for (let length = before.length; length < content.length; length += 5)
      for (const more of [0, 17]) {
        const kept = keptByRedis(content.subarray(0, length));
        // redis-server always starts with a SELECT.
        const theirs = [effect('SELECT', '0'), effect('SET', 'confirmed', 'y'.repeat(more))];
        const added = Buffer.from(theirs.map(({ argv }) => request(argv)).join(''), 'latin1');
        const ours = withChecksums([[effect('SET', 'later', '1')]]);
        for (const [rest, count] of [
          [added, 1],
          [Buffer.concat([added, ours, ours]), 3],
        ] as const) {
          const { found, state } = await read(Buffer.concat([kept, rest]));
          expect([length, more, state]).toEqual([length, more, 'whole']);
          expect(found.slice(0, -count)).toEqual(EXPECTED.slice(0, found.length - count));
          expect(found.at(-count)).toContain('confirmed');
        }
      }
  });

  it('yields the writes that redis-server added after redis-check-aof truncated it to a timestamp', async () => {
    const before = withChecksums(GROUPS.slice(0, 1));
    // redis-check-aof truncates at the timestamp annotation, which follows the checksum line.
    const kept = Buffer.concat([before, withChecksums(GROUPS).subarray(0, CHECKSUM_LINE_LENGTH)]);
    expect(await read(kept)).toMatchObject({ state: 'cut', intactBytes: before.length });
    for (let more = 0; more < 100; more++) {
      const theirs = request(['SELECT', '0']) + request(['SET', 'confirmed', 'y'.repeat(more)]);
      const { found, state } = await read(Buffer.concat([kept, Buffer.from(theirs)]));
      expect([more, state, found.length]).toEqual([more, 'whole', 2]);
    }
  });

  it('reports corruption if any byte is changed, unless it is in the last write', async () => {
    const content = withChecksums();
    const lastAt = withChecksums(GROUPS.slice(0, -1)).length;
    for (let at = 0; at < content.length; at++) {
      const changed = Buffer.from(content);
      changed[at] = changed[at]! ^ 0x15;
      const { found, state } = await read(changed);
      expect(found).toEqual(EXPECTED.slice(0, found.length));
      // A changed name turns the checksum line into an ordinary annotation, and the commands are unchanged.
      if (state === 'whole') expect([at, found]).toEqual([at, EXPECTED]);
      else if (at < lastAt) expect([at, state]).toEqual([at, 'damaged']);
    }
  });

  it('reports corruption if a damaged length makes a value swallow the batches after it', async () => {
    const damaged = withChecksums([[effect('SET', 'k', 'v'.repeat(100))]])
      .latin1Slice()
      .replace('$100', '$900');
    const content = Buffer.concat([Buffer.from(damaged, 'latin1'), withChecksums()]);
    expect(await read(content)).toMatchObject({ found: [], state: 'damaged' });
  });

  it('reports corruption if two batches in a row are damaged, and an intact one follows', async () => {
    const damaged = withChecksums([[effect('SET', 'k', 'old')]])
      .latin1Slice()
      .replace('old', 'new');
    const content = Buffer.concat([Buffer.from(damaged.repeat(2), 'latin1'), withChecksums()]);
    expect(await read(content)).toMatchObject({ found: [], state: 'damaged' });
  });

  it('treats a zeroed sector as truncation, or as corruption if it had already been synced', async () => {
    const first = withChecksums(Array.from({ length: 40 }, (_, i) => [effect('SET', `key${i}`, 'value')]));
    const holed = (syncedBytes: number): Buffer => {
      const content = Buffer.concat([first, withChecksums([[effect('SET', 'z', '1')]], syncedBytes)]);
      return content.fill(0, 512, 1024);
    };
    expect(await read(holed(0))).toMatchObject({ state: 'cut' });
    expect(await read(holed(400))).toMatchObject({ state: 'cut' });
    expect(await read(holed(first.length))).toMatchObject({ state: 'damaged' });
  });

  it('treats a zeroed sector in the last batch as truncation, but other damage before more writes as corruption', async () => {
    const content = Buffer.concat([
      withChecksums([[effect('SET', 'k', 'v'.repeat(2000))]]),
      withChecksums(GROUPS.slice(0, 1)).subarray(0, -1),
    ]);
    expect(await read(Buffer.from(content).fill(0, 512, 1024))).toMatchObject({ found: [], state: 'cut' });
    expect(await read(Buffer.from(content).fill(0, 513, 1024))).toMatchObject({
      found: [],
      state: 'damaged',
    });
  });

  it('reports corruption if a batch has a correct checksum, but ends inside a command or transaction', async () => {
    for (const text of [
      request(['SET', 'k', 'v']).slice(0, -3),
      request(['MULTI']) + request(['DEL', 'k']),
    ]) {
      const checksumLine = formatChecksumLine(text.length, checksumOf(Buffer.from(text)));
      const content = Buffer.concat([Buffer.from(checksumLine + text), withChecksums()]);
      expect(await read(content)).toMatchObject({ found: [], state: 'damaged' });
    }
  });

  it('yields the batches that tidelock appended after redis-server had truncated one between two commands', async () => {
    const batch = new Batch();
    for (const group of GROUPS) batch.add(group);
    const cut = batch.seal().subarray(0, withChecksums(GROUPS.slice(0, 1)).length);
    const { found, state } = await read(Buffer.concat([cut, withChecksums(GROUPS.slice(1))]));
    expect([found, state]).toEqual([EXPECTED, 'whole']);
  });

  it('fails if another process truncates the file while it is being read', () => {
    writeFileSync(path, withChecksums(Array(3).fill([effect('SET', 'k', 'v'.repeat(2 ** 20))])));
    expect(() => runProcedureSync(readAofFile(path, () => truncateSync(path, 0)))).toThrow('truncated while');
  });

  it.each([
    ['garbage', 'hello'],
    ['a wrong length', '*1\r\n$3\r\nDELETE\r\n'],
    [
      'a length that swallows what follows',
      `*2\r\n$3\r\nDEL\r\n$90000\r\na\r\n${withoutChecksums().latin1Slice()}`,
    ],
    ['an unterminated annotation', `#${'1'.repeat(70_000)}`],
    ['an array of length 0', '*0\r\n'],
    ['an oversized array length', '*99999999999999\r\n'],
  ])('reports corruption if it contains %s', async (_what, text) => {
    const whole = withoutChecksums().length;
    const content = Buffer.concat([withoutChecksums(), Buffer.from(text, 'latin1')]);
    expect(await read(content)).toMatchObject({ found: EXPECTED, state: 'damaged', intactBytes: whole });
  });
});
