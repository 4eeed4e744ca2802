/**
 * Lets a test control the time in other processes. Load it with `--import`: the clocks then show the Unix time, in
 * milliseconds, in the file that CLOCK_FILE names. Long timers wait for that time. Short ones, which poll and retry, stay real.
 */
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers';

const MAX_REAL_DELAY_MS = 1000;
const POLL_INTERVAL_MS = 10;

const readTime = () => Number(readFileSync(process.env.CLOCK_FILE, 'utf8'));
const startMs = readTime();
// Time only changes between callbacks, so that the clocks agree with each other.
let elapsedMs = 0;
setInterval(() => {
  elapsedMs = readTime() - startMs;
}, POLL_INTERVAL_MS).unref();

Date.now = () => startMs + elapsedMs;
performance.now = () => elapsedMs;
process.hrtime = () => [Math.floor(elapsedMs / 1000), (elapsedMs % 1000) * 1e6];

const realSetTimeout = setTimeout;
timers.setTimeout = (callback, delayMs = 0, ...args) => {
  if (delayMs <= MAX_REAL_DELAY_MS) return realSetTimeout(callback, delayMs, ...args);
  const dueMs = readTime() + delayMs;
  const timer = setInterval(() => {
    if (Date.now() < dueMs) return;
    clearInterval(timer);
    callback(...args);
  }, POLL_INTERVAL_MS);
  return timer;
};
globalThis.setTimeout = timers.setTimeout;
syncBuiltinESMExports();
