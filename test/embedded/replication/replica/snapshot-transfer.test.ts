/** A snapshot of unknown length ends with a marker, after which the master sends nothing until the replica answers. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { writeRdbSync } from '../../../../src/embedded/persistence/snapshot/dataset-writer.ts';
import { receiveSnapshot } from '../../../../src/embedded/replication/replica/snapshot-transfer.ts';
import type { SocketInput } from '../../../../src/embedded/replication/replica/socket-input.ts';

const MARK = 'm'.repeat(40);

it.each([1, 30, 100])(
  'is complete even if its last chunk has only %i bytes of a large value and the marker',
  async (lastBytes) => {
    await using master = new Engine();
    await using replica = new Engine();
    master.call('SADD', 'k', ...Array.from({ length: 1_000 }, (_, index) => `member${index}`));
    const sent = Buffer.concat([writeRdbSync(master.core), Buffer.from(MARK)]);
    const chunks: Buffer[] = [
      sent.subarray(0, -200),
      sent.subarray(-200, -lastBytes),
      sent.subarray(-lastBytes),
    ];
    const input = {
      readLine: async () => `$EOF:${MARK}`,
      readChunk: async () => chunks.shift() ?? expect.unreachable('the master has sent everything'),
      unread: (chunk: Buffer) => void (chunk.length > 0 && chunks.unshift(chunk)),
      readBytes: async () => Buffer.concat(chunks.splice(0)),
    } satisfies Partial<SocketInput>;
    const replace = await receiveSnapshot(replica.core, input as unknown as SocketInput, {
      onBegin() {},
      dropOldData() {},
    });
    replace();
    expect(replica.call('SCARD', 'k')).toBe(1_000);
  },
);
