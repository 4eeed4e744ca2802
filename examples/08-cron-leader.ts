/**
 * Leader election among the replicas of a service: one leads, and another takes over when it stops. The fencing token goes
 * with every job, so that the receiver can reject a leader that has been replaced and doesn't know it yet.
 * Run: npm run example -- examples/08-cron-leader.ts
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Engine } from 'tidelock';
import { type Lock, MemoryFence, Redlock } from 'tidelock/redlock';

// In production, each replica is a process with its own client: new Redlock([new Redis(url)]).
const engine = new Engine();

/** Receives the jobs, and remembers the largest token that it has seen. */
const mailbox = new MemoryFence();
const sent: string[] = [];

function startReplica(name: string) {
  const lead = async (lock: Lock) => {
    mailbox.enter(lock);
    while (!lock.signal.aborted) {
      mailbox.run(lock, () => sent.push(name));
      await sleep(20);
    }
  };
  return new Redlock([engine], { label: name }).elect('leader', lead);
}

const elections = ['a', 'b', 'c'].map(startReplica);

for (const place of ['first', 'second', 'third']) {
  sent.length = 0;
  while (sent.length < 5) await sleep(10);
  const leading = elections.find(({ isLeader }) => isLeader);
  const leader = await leading?.leader();
  console.log(`the ${place} leader does all the jobs: ${sent.every((name) => name === leader?.label)}`);
  await leading?.resign();
}
console.log('all replicas are gone');
await engine.close();
