/**
 * Runs random requests while the disk fails in random ways, for random lengths of time. If the process is killed at any
 * point, the AOF must contain every acknowledged write, once.
 */

import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import { until } from '../../../support/until.ts';
import { SimulatedDisk } from '../snapshot/simulated-disk.ts';
import { engineOn, info, type ReopenOptions, reopen } from './simulated-engine.ts';

const UNLIMITED = Number.POSITIVE_INFINITY;

interface Subject {
  readonly engine: Engine;
  readonly disk: SimulatedDisk;
  /** Sends a write over a connection whose reply is only sent at the next `flushReplies`. */
  write(): void;
  flushReplies(): void;
}

async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

const send =
  (request: string) =>
  ({ engine }: Subject) =>
    new EngineConnection(engine).call(request.split(' '));

const STEPS = {
  write: (subject) => {
    subject.write();
    subject.flushReplies();
  },
  'write while an fsync completes': async (subject) => {
    const finishFsync = subject.disk.holdNextAsyncOperation();
    subject.engine.clock.advance(1_000);
    subject.disk.takesTime = false;
    subject.write();
    finishFsync();
    for (let tick = 0; tick < 10; tick++) await undefined;
    subject.flushReplies();
    subject.disk.takesTime = true;
  },
  rewrite: send('BGREWRITEAOF'),
  snapshot: send('BGSAVE'),
  'wait a turn': () => turns(1),
  'wait until the base file is due': () => turns(8),
  'wait for the disk': () => turns(30),
  'wait half a second': ({ engine }) => {
    engine.clock.advance(500);
    return turns(3);
  },
  'fill the disk': ({ disk }) => (disk.roomForGrowth = 5),
  'fail fsyncs': ({ disk }) => (disk.failsToSync = true),
  'fail new files': ({ disk }) => (disk.failsToCreate = true),
  'fail the next operation': ({ disk }) => (disk.failsAt = disk.operations + 1),
  'allow appends': ({ disk }) => Object.assign(disk, { roomForGrowth: UNLIMITED, failsToSync: false }),
  'allow new files': ({ disk }) => (disk.failsToCreate = false),
} satisfies Record<string, (subject: Subject) => unknown>;

/** While the AOF is off, only `close()` has to keep the writes. */
const STEPS_WITH_TOGGLES = {
  ...STEPS,
  'turn the AOF off': send('CONFIG SET appendonly no'),
  'turn the AOF on': send('CONFIG SET appendonly yes'),
  restore: ({ engine }: Subject) => engine.restore(engine.snapshot()),
};

type StepName = keyof typeof STEPS_WITH_TOGGLES;

async function play(appendfsync: string, steps: readonly StepName[]) {
  const disk = new SimulatedDisk();
  const { engine } = await engineOn(disk, appendfsync);
  engine.call('CONFIG', 'SET', 'save', '3600 1', 'stop-writes-on-bgsave-error', 'no');
  disk.takesTime = true;
  const acknowledged: string[] = [];
  let pending: string[] = [];
  let count = 0;
  const client = new EngineConnection(engine);
  client.session.peer.discardRepliesAndClose = () => void (pending = []);
  const subject: Subject = {
    engine,
    disk,
    write() {
      if (client.call(['RPUSH', 'list', `${++count}`]).startsWith(':')) pending.push(`${count}`);
    },
    flushReplies() {
      engine.core.logSync.beforeReplies?.();
      acknowledged.push(...pending.splice(0));
    },
  };
  for (const step of steps) {
    await STEPS_WITH_TOGGLES[step](subject);
    // Both walk over the keys, which only one can do at a time.
    expect([info(engine, 'rdb_bgsave_in_progress'), info(engine, 'aof_rewrite_in_progress')]).toContain('0');
  }
  return {
    ...subject,
    repairDisk: () =>
      Object.assign(disk, { roomForGrowth: UNLIMITED, failsToSync: false, failsToCreate: false, failsAt: 0 }),
    async expectAcknowledgedIn(
      durableFiles: ReadonlyMap<string, Buffer>,
      options?: ReopenOptions,
    ): Promise<void> {
      const list = await reopen(
        { durableFiles },
        (again) => again.call('LRANGE', 'list', 0, -1) as string[],
        options,
      );
      expect(list.filter((value) => acknowledged.includes(value))).toEqual(acknowledged);
    },
  };
}

async function expectWritesToResume(subject: Awaited<ReturnType<typeof play>>): Promise<void> {
  subject.repairDisk();
  const waitASecond = async (): Promise<void> => {
    subject.engine.clock.advance(1_000);
    await turns(40);
  };
  for (let seconds = 0; seconds < 3; seconds++) await waitASecond();
  expect(info(subject.engine, 'aof_last_write_status')).toBe('ok');
  STEPS.write(subject);
  await waitASecond();
}

async function checkCrashAndRecovery(appendfsync: string, steps: readonly StepName[]): Promise<void> {
  const subject = await play(appendfsync, steps);
  const { disk } = subject;
  await subject.expectAcknowledgedIn(appendfsync === 'always' ? disk.durableFiles : disk.visibleFiles);

  await expectWritesToResume(subject);
  await subject.expectAcknowledgedIn(disk.durableFiles);
}

async function checkClose(appendfsync: string, steps: readonly StepName[]): Promise<void> {
  const { engine, disk, repairDisk, expectAcknowledgedIn } = await play(appendfsync, steps);
  repairDisk();
  await engine.close();
  await turns(3);
  expect(disk.appendableFileCount).toBe(0);
  await expectAcknowledgedIn(disk.visibleFiles);
}

/** Restores a backup over whatever a crash has left, and then restores what that has moved away. */
async function restoreAndUndo(dir: string): Promise<void> {
  const backup = join(dir, 'backup.rdb');
  await using source = new Engine();
  source.call('RPUSH', 'list', 'backup');
  await source.save(backup);
  const { previousDir = '' } = await Engine.restoreBackup(backup, { dir });
  const restored = await Engine.open({ dir });
  expect(restored.call('LRANGE', 'list', 0, -1)).toEqual(['backup']);
  await restored.close();
  await Engine.restoreBackup(previousDir, { dir, onLog() {} });
}

it('an aborted rewrite leaves no file behind if the AOF is turned off at once', () =>
  checkClose('everysec', ['rewrite', 'restore', 'turn the AOF off']));

it('no acknowledged write is lost if the retry of a failed write comes after a failed fsync', () => {
  const wait = 'wait half a second';
  const faults = ['fill the disk', 'fail fsyncs', 'fail new files'] as const;
  const recovery = ['allow appends', wait, wait, 'allow new files', wait, wait] as const;
  return checkCrashAndRecovery('everysec', ['write', wait, ...faults, 'write', wait, ...recovery, 'write']);
});

it('no acknowledged write is lost if an fsync fails while a reply is waiting', () =>
  checkCrashAndRecovery('everysec', ['write', 'fail fsyncs', 'write while an fsync completes']));

it('writes resume if one failed while the first rewrite was being retried', async () => {
  const failRewrite = [
    'turn the AOF on',
    'wait until the base file is due',
    'fail new files',
    'wait for the disk',
  ] as const;
  const retry = ['allow new files', 'wait half a second', 'fill the disk', 'write'] as const;
  const failAgain = ['wait until the base file is due', 'fail new files', 'wait for the disk'] as const;
  await expectWritesToResume(
    await play('everysec', ['turn the AOF off', ...failRewrite, ...retry, ...failAgain]),
  );
});

it('an AOF that is turned on during a snapshot is written afterwards', async () => {
  const steps = ['turn the AOF off', 'write', 'snapshot', 'turn the AOF on', 'write'] as const;
  const subject = await play('always', steps);
  expect(info(subject.engine, 'aof_rewrite_scheduled')).toBe('1');
  // The clock stands still, so the rewrite must start without a timer.
  await until('the rewrite', () => info(subject.engine, 'aof_rewrites') === '1');
  STEPS.write(subject);
  await subject.expectAcknowledgedIn(subject.disk.durableFiles);
});

function forRandomSteps(
  available: object,
  check: (steps: readonly StepName[]) => Promise<void>,
  quickRuns = 10,
): Promise<void> {
  const step = fc.constantFrom<StepName>(
    ...(Object.keys(available) as StepName[]),
    'write',
    'wait half a second',
  );
  const steps = fc.array(step, { maxLength: 40, size: 'max' });
  return fc.assert(fc.property(steps, check), { numRuns: quickOrFull(quickRuns, 100 * quickRuns) });
}

describe.each(quickSample(['everysec', 'always'], 1))(
  'under random disk faults, with appendfsync %s,',
  (policy) => {
    it('a crash loses no acknowledged write, and writes resume when the disk works again', () =>
      forRandomSteps(STEPS, (steps) => checkCrashAndRecovery(policy, steps)));

    it('a backup can be restored after a crash, and undoing that loses no acknowledged write', () =>
      forRandomSteps(
        STEPS,
        async (steps) => {
          const { disk, expectAcknowledgedIn } = await play(policy, steps);
          const files = policy === 'always' ? disk.durableFiles : disk.visibleFiles;
          await expectAcknowledgedIn(files, { beforeOpen: restoreAndUndo });
        },
        2,
      ));

    it('close() keeps every acknowledged write once the disk works again, even if the AOF was turned off and on', () =>
      forRandomSteps(STEPS_WITH_TOGGLES, (steps) => checkClose(policy, steps)));

    it('writes resume when the disk works again, even if the AOF was turned off and on', () =>
      forRandomSteps(STEPS_WITH_TOGGLES, async (steps) => expectWritesToResume(await play(policy, steps))));
  },
);
