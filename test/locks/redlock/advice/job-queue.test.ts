/** The manual's advice for reentrant locks and job queues, on p-queue 9. Version 10 binds its jobs itself. */
import { AsyncResource } from 'node:async_hooks';
import PQueue from 'p-queue9';
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/index.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { readProjectFile } from '../../../support/project-files.ts';

type Job = () => Promise<unknown>;

it.each([
  ['enters the lock of the job before it', 'queue.add(job)', (job: Job) => job, true],
  [
    'is refused if jobs are bound',
    'queue.add(AsyncResource.bind(job))',
    (job: Job) => AsyncResource.bind(job),
    false,
  ],
])('an unrelated reentrant job %s', async (_, sample, wrap, enters) => {
  expect(readProjectFile('docs/locks/guide.md').includes(sample)).toBe(!enters);
  const locks = new Redlock([new Engine({ clock: 'manual' })]);
  const queue = new PQueue({ concurrency: 1 });
  const [started, sent, checked] = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  const holding = locks.using('wallet', { reentrant: true }, async () => {
    const sendMail = () => {
      started.resolve();
      return sent.promise;
    };
    void queue.add(wrap(sendMail));
    await checked.promise;
  });
  await started.promise;
  const unrelated = queue.add(wrap(() => locks.tryUsing('wallet', { reentrant: true }, () => {})));
  sent.resolve();
  expect(await unrelated).toMatchObject({ ran: enters });
  checked.resolve();
  await holding;
});
