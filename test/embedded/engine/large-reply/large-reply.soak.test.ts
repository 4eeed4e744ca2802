/**
 * Tests replies that are far larger than their data. `npm run soak -- replies` tries every command through every
 * interface.
 */
import { expect, it } from 'vitest';
import { quickOrFull } from '../../../support/effort.ts';
import { type Job, runJobs } from './sweep.ts';

const job = (way: Job['way'], line: string): Job => ({ way, argv: line.split(' ') });
const REFUSED = /-> -ERR not enough memory/;

it('reading a stream too large for the heap fails without advancing the consumer group or breaking DEBUG RELOAD', async () => {
  const lines = await runJobs(
    'stream',
    [
      job('socket', 'XRANGE k - +'),
      job('call', 'XREAD STREAMS k 0'),
      job('socket', 'XREADGROUP GROUP g g NOACK STREAMS k >'),
      job('socket', 'XREVRANGE k + - COUNT 5000'),
      job('script', 'XREADGROUP GROUP g g COUNT 2 STREAMS k >'),
      job('socket', 'DEBUG RELOAD'),
      job('socket', 'XACK k g 1-1'),
    ],
    32,
  );
  expect(lines).toEqual(
    [REFUSED, REFUSED, REFUSED, /\*5000$/, /\*1$/, /\+OK$/, /:1$/].map((each) => expect.stringMatching(each)),
  );
});

it('repeated refusals of large replies never abort the process', async () => {
  const round = [
    job('socket', 'XRANGE k - +'),
    job('call', 'XREAD STREAMS k 0'),
    job('socket', 'XREADGROUP GROUP g g NOACK STREAMS k >'),
  ];
  const jobs = Array.from({ length: quickOrFull(4, 15) }, () => round).flat();
  expect(await runJobs('stream', jobs, 32)).toEqual(jobs.map(() => expect.stringMatching(REFUSED)));
});

it('with a small heap, a huge LRANGE succeeds over a socket but is rejected in callBuffer and in scripts', async () => {
  const ways = ['socket', 'callBuffer', 'script in RESP3', 'transaction', 'http'] as const;
  const lines = await runJobs(
    'list',
    ways.map((way) => job(way, 'LRANGE k 0 -1')),
    32,
  );
  expect(lines).toEqual(
    [/\*\d+$/, REFUSED, REFUSED, /\*8$/, /HTTP 200$/].map((each) => expect.stringMatching(each)),
  );
});
