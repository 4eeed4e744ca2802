import { describe, expect, it } from 'vitest';
import { runProgram } from '../../support/program.ts';

describe('a process with an in-process client', () => {
  it('stays alive only while a client waits for a reply or is subscribed', async () => {
    const printed = await runProgram(`
      import { Redis } from 'ioredis';
      import { Engine } from 'tidelock';
      const engine = new Engine();
      const redis = new Redis(engine.ioredis());
      const later = (work) => setTimeout(work, 20).unref();
      console.log('popped', await redis.blpop('jobs', 0.02));
      later(() => engine.call('RPUSH', 'jobs', 'job'));
      console.log('popped', await redis.blpop('jobs', 0));
      await redis.subscribe('news');
      await new Promise(later);
      console.log('still subscribed');
      await redis.unsubscribe('news');
      const other = redis.duplicate();
      await other.subscribe('news');
      other.disconnect();
      setTimeout(() => console.log('never'), 60_000).unref();`);
    expect(printed).toBe("popped null\npopped [ 'jobs', 'job' ]\nstill subscribed\n");
  });
});
