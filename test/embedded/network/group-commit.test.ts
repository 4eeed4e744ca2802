import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { AofSync } from '../../../src/embedded/core/port/aof-sync.ts';
import { GroupCommit } from '../../../src/embedded/network/group-commit.ts';

const clients = Array.from({ length: 10 }, () => ({ flush: () => {} }));

/** Simulates an AOF that takes 4 ms to sync. */
function makeGroup() {
  const core = {
    logSync: new AofSync(),
    world: new ManualWorld(),
  };
  core.logSync.lastFsyncDurationMs = 4;
  core.logSync.beforeReplies = () => undefined;
  const group = new GroupCommit(core);
  return {
    core,
    /** Replies to these clients if the group is ready, and returns whether it was. */
    answers(waiting: typeof clients): boolean {
      if (group.shouldWaitForMore(waiting)) return false;
      group.endGroup(waiting);
      return true;
    },
  };
}

describe('AOF group commit', () => {
  it('delays an fsync until the clients that shared the previous fsync have written again', () => {
    const { answers } = makeGroup();
    expect(answers(clients.slice(0, 5))).toBe(true);
    expect(answers(clients.slice(5))).toBe(false);
    expect(answers([...clients.slice(5), ...clients.slice(0, 4)])).toBe(false);
    expect(answers([...clients.slice(5), ...clients.slice(0, 5)])).toBe(true);
    expect(answers(clients.slice(0, 8))).toBe(false);
    expect(answers(clients.slice(0, 9))).toBe(true);
  });

  it('delays an fsync by a few milliseconds at most, and less often if no other client joins in', () => {
    const { core, answers } = makeGroup();
    let waits = 0;
    for (let i = 0; i < 200; i++) {
      const waiting = [clients[i % 2]!];
      if (answers(waiting)) continue;
      waits++;
      core.world.advance(3);
      expect(answers(waiting)).toBe(false);
      core.world.advance(1);
      expect(answers(waiting)).toBe(true);
    }
    expect(waits).toBeGreaterThan(5);
    expect(waits).toBeLessThan(12);
  });

  it('does not delay replies when no fsync is needed', () => {
    const { core, answers } = makeGroup();
    expect(answers(clients.slice(0, 5))).toBe(true);
    core.logSync.beforeReplies = undefined;
    expect(answers(clients.slice(5))).toBe(true);
    core.logSync.beforeReplies = () => undefined;
    core.logSync.lastFsyncDurationMs = 0;
    expect(answers(clients.slice(5))).toBe(true);
  });
});
