import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Backlog } from '../../../../src/embedded/replication/stream/backlog.ts';
import { ReplicationHistory } from '../../../../src/embedded/replication/stream/replication-history.ts';
import { quickRuns } from '../../../support/quick-sample.ts';

/** Creates a history with predictable replication IDs: 1, 2, 3 … */
function historyOf(): ReplicationHistory {
  let id = 0;
  const newId = () => String(++id);
  return new ReplicationHistory(newId, newId);
}

describe('the replication backlog', () => {
  it('contains the most recent bytes after any appends and resizes', async () => {
    const step = fc.oneof(
      { weight: 9, arbitrary: fc.record({ append: fc.nat(60_000) }) },
      { weight: 1, arbitrary: fc.record({ resize: fc.integer({ min: 1, max: 100_000 }) }) },
    );
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 100_000 }), fc.array(step, { maxLength: 20 }), (limit, steps) => {
        const backlog = new Backlog(limit);
        let written = Buffer.alloc(0);
        let mark = 0;
        for (const each of steps) {
          if ('resize' in each) backlog.resize(each.resize);
          else {
            const bytes = Buffer.alloc(each.append, ++mark);
            written = Buffer.concat([written, bytes]);
            backlog.append(bytes);
          }
          expect(backlog.length).toBeLessThanOrEqual(backlog.limitBytes);
          expect(
            backlog.copyLastBytes(backlog.length).equals(written.subarray(written.length - backlog.length)),
          ).toBe(true);
        }
      }),
      { numRuns: quickRuns(200) },
    );
  });

  it('fills to capacity before it discards anything', () => {
    const backlog = new Backlog(50_000);
    for (let i = 0; i < 10; i++) backlog.append(Buffer.alloc(9_000));
    expect(backlog.length).toBe(50_000);
  });
});

describe('the replication history', () => {
  it('allows a partial resync only from an offset within the backlog', () => {
    const history = historyOf();
    history.createBacklog(10);
    history.append(Buffer.from('0123456789ab'));
    const { id } = history;
    expect(history.backlogSince(id, 2)?.toString()).toBe('23456789ab');
    expect(history.backlogSince(id, 12)?.toString()).toBe('');
    expect(history.backlogSince(id, 1)).toBeUndefined();
    expect(history.backlogSince(id, 13)).toBeUndefined();
    expect(history.backlogSince('other', 12)).toBeUndefined();
  });

  it('accepts the previous replication ID for offsets up to the promotion', () => {
    const history = historyOf();
    history.createBacklog(100);
    const { id } = history;
    history.append(Buffer.from('old'));
    history.shiftReplicationId();
    history.append(Buffer.from('new'));
    expect(history.backlogSince(id, 3)?.toString()).toBe('new');
    expect(history.backlogSince(id, 4)).toBeUndefined();
    expect(history.backlogSince(history.id, 4)?.toString()).toBe('ew');
  });
});
