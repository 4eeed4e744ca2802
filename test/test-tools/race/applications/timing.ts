/** Callers that sleep, poll or wait for a message, each in a racy and a fixed version. */
import type { Redis } from 'ioredis';
import { type Applications, sleep, twice } from './application.ts';

export const TIMING: Applications = {
  'a request sleeps long enough for another to finish'(isFixed, { redis }) {
    const getReport = async () => {
      if (await redis.set('busy', 1, 'EX', 30, 'NX')) return redis.set('report', 'ready').then(() => 'ready');
      for (;;) {
        await sleep(10);
        const report = await redis.get('report');
        if (report !== null || !isFixed) return report ?? 'empty';
      }
    };
    return { clients: twice(getReport) };
  },

  'a poller gives up just as the result arrives'(isFixed, { redis }) {
    const getReport = async () => {
      if (await redis.set('busy', 1, 'EX', 30, 'NX')) {
        await redis.set('report', 'ready');
        await redis.del('busy');
        return 'ready';
      }
      for (;;) {
        await sleep(10);
        const report = await redis.get('report');
        if (report !== null) return report;
        if (!(await redis.exists('busy'))) return isFixed ? redis.get('report') : 'gave up';
      }
    };
    return { clients: twice(getReport) };
  },

  'a job that has slept is marked as done before its result is stored'(isFixed, { redis }) {
    const getReport = async () => {
      if (await redis.set('started', 1, 'NX')) {
        await sleep(5);
        for (const key of isFixed ? ['report', 'done'] : ['done', 'report']) await redis.set(key, 'ready');
        return 'ready';
      }
      do await sleep(10);
      while (!(await redis.exists('done')));
      return (await redis.get('report')) ?? 'empty';
    };
    return { clients: twice(getReport) };
  },

  'a lock expires during a slow payment'(isFixed, { redis }) {
    const pay = async () => {
      if (!(await redis.set('lock', 1, 'PX', isFixed ? 30_000 : 30, 'NX'))) return 423;
      const isPaid = await redis.get('paid');
      if (!isPaid) {
        await sleep(60);
        await redis.set('paid', 1);
      }
      await redis.del('lock');
      return isPaid ? 'paid before' : 'charged';
    };
    return { clients: twice(pay) };
  },

  'a counter is saved after the response'(isFixed, { redis }) {
    const save = async () =>
      isFixed ? redis.incr('views') : redis.set('views', Number(await redis.get('views')) + 1);
    return { clients: twice(() => void sleep(10).then(save)) };
  },

  'a request looks for a result, then subscribes to it'(isFixed, { redis }) {
    const wait = async (subscriber: Redis) => {
      const message = new Promise((resolve) => subscriber.on('message', (_, text) => resolve(text)));
      if (isFixed) await subscriber.subscribe('job');
      const result = await redis.get('result');
      if (result !== null) return result;
      if (!isFixed) await subscriber.subscribe('job');
      return Promise.race([message, sleep(500).then(() => 'timed out')]);
    };
    const finish = async () => {
      await redis.set('result', 'done');
      await redis.publish('job', 'done');
    };
    return { clients: [wait, finish] };
  },

  'a released lock is forgotten after the next holder has stored its own'(isFixed, { redis }) {
    const held = new Map<string, string>();
    const forget = () => held.delete('document');
    const save = (name: string) => async () => {
      if (!(await redis.set('lock', name, 'EX', 30, 'NX'))) return 423;
      held.set('document', name);
      await redis.incr('saves');
      if (!held.has('document')) return 'saved';
      if (isFixed) forget();
      void redis
        .del('lock')
        .then(Boolean)
        .catch(() => {})
        .finally(() => isFixed || forget());
      return 'saved';
    };
    return { setup: () => held.clear(), clients: [save('ann'), save('bob')] };
  },
};
