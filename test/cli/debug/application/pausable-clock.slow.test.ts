/** The clock that hides debugger pauses from a program, tested in a separate process. */
import { execFileSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { generatePausableClockModule } from '../../../../src/cli/debug/application/pausable-clock.ts';

/**
 * Runs a program with the clock installed, and returns its output. The program is frozen while the file `held` exists.
 */
function run(program: string, held = ''): unknown {
  const source = `${generatePausableClockModule(held)}${program}`;
  return JSON.parse(execFileSync(process.execPath, ['-e', source], { encoding: 'utf8' }));
}

const SLEEP = `
const { steadyClock } = require('node:timers').setTimeout;
const sleep = (ms) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
  steadyClock.skip(ms);
};
`;

it('subtracts the time spent paused from Date.now, new Date and performance.now', () => {
  const spans = run(`${SLEEP}
const clocks = () => [Date.now(), new Date().getTime(), performance.now()];
const start = process.hrtime.bigint();
const before = clocks();
sleep(100);
steadyClock.skip(100_000);
const unskippedMs = clocks().map((each, i) => each - before[i] + 100_100);
const realMs = Number(process.hrtime.bigint() - start) / 1e6;
console.log(JSON.stringify(unskippedMs.map((ms) => ms >= 80 && ms <= realMs + 20)));`);
  expect(spans).toEqual([true, true, true]);
});

it('keeps the order and remaining delay of timers across a pause', () => {
  const order = run(`${SLEEP}
const order = [];
setTimeout(() => {
  setTimeout(() => order.push('short'), 100);
  setTimeout(() => order.push('long'), 3_000);
  clearTimeout(setTimeout(() => order.push('cleared'), 200));
  sleep(3_100);
  order.push('woken');
  setTimeout(() => order.push('set after the pause'), 200);
  setTimeout(() => console.log(JSON.stringify(order)), 3_200);
}, 50);`);
  expect(order).toEqual(['woken', 'short', 'set after the pause', 'long']);
});

it('leaves explicit dates unchanged, and also works in another vm context', () => {
  const facts = run(`${SLEEP}
const context = require('node:vm').createContext({});
const other = require('node:vm').runInContext('globalThis', context);
steadyClock.enter(other);
steadyClock.skip(1e9);
console.log(JSON.stringify([
  new Date() instanceof Date,
  new Date(0).toISOString(),
  Date.UTC(2000, 0),
  Math.abs(other.Date.now() - Date.now()) < 60_000,
  Math.abs(new other.Date() - Date.now()) < 60_000,
]));`);
  expect(facts).toEqual([true, '1970-01-01T00:00:00.000Z', 946_684_800_000, true, true]);
});

it('freezes the program while the debugger is at its prompt, and resumes if the debugger has exited', () => {
  const held = join(tmpdir(), `tidelock-held-${process.pid}`);
  const ended = 2 ** 22 + 1; // No process has this id.
  const seen = run(
    `
const { writeFileSync, rmSync } = require('node:fs');
const { spawn } = require('node:child_process');
const order = [];
const real = process.hrtime();
const begin = performance.now();
writeFileSync(${JSON.stringify(held)}, String(process.pid));
const remove = "setTimeout(() => require('node:fs').rmSync(process.argv[1]), 1500)";
spawn(process.execPath, ['-e', remove, ${JSON.stringify(held)}]);
setTimeout(() => {
  order.push(process.hrtime(real)[0] >= 1, performance.now() - begin < 1400);
  writeFileSync(${JSON.stringify(held)}, '${ended}');
  setTimeout(() => {
    rmSync(${JSON.stringify(held)});
    console.log(JSON.stringify(order));
  }, 50);
}, 300);`,
    held,
  );
  expect(seen).toEqual([true, true]);
});
