/**
 * Claim: SCAN, RANDOMKEY, SPOP, SRANDMEMBER and HRANDFIELD take as long with a million elements as with a thousand. Any
 * remaining growth comes from CPU caches. Needs the built package. Run: npx tsx bench/collection-size.ts
 */
import { Engine } from 'tidelock';
import { median } from './part/table.ts';

const SIZES = [1000, 10_000, 100_000, 1_000_000];
const CALLS = 20_000;
/** SPOP empties its set, so the same number of members are added back outside the timed section. */
const SPOP_CALLS = 500;

const engine = new Engine();
const memberName = (i: number): string => `member:${i}`;

/** Median time of one call in µs, over runs of CALLS. */
function medianCallMicros(call: () => unknown, calls = CALLS, restore = (): void => {}): number {
  const runs = Array.from({ length: 9 }, () => {
    const start = performance.now();
    for (let i = 0; i < calls; i++) call();
    const taken = performance.now() - start;
    restore();
    return (taken * 1000) / calls;
  });
  return median(runs);
}

function measure(size: number): readonly number[] {
  engine.call('FLUSHALL');
  for (let i = 0; i < size; i++) engine.call('SET', memberName(i), 'value');
  let cursor = '0';
  const scan = medianCallMicros(() => {
    cursor = String((engine.call('SCAN', cursor) as [string])[0]);
  });
  const randomKey = medianCallMicros(() => engine.call('RANDOMKEY'));
  engine.call('FLUSHALL');
  for (let i = 0; i < size; i++) engine.call('SADD', 'set', memberName(i));
  for (let i = 0; i < size; i++) engine.call('HSET', 'hash', memberName(i), 'value');
  let added = size;
  const refill = (): void => {
    for (let i = 0; i < SPOP_CALLS; i++) engine.call('SADD', 'set', memberName(added++));
  };
  return [
    scan,
    randomKey,
    medianCallMicros(() => engine.call('SRANDMEMBER', 'set')),
    medianCallMicros(() => engine.call('SPOP', 'set'), SPOP_CALLS, refill),
    medianCallMicros(() => engine.call('HRANDFIELD', 'hash')),
  ];
}

measure(1000);
const columns = SIZES.map(measure);
console.log('\nµs per call, by the number of keys or elements');
console.log(
  ['', ...SIZES.map((size) => size.toLocaleString('en'))].map((cell) => cell.padStart(12)).join(''),
);
for (const [row, name] of ['SCAN', 'RANDOMKEY', 'SRANDMEMBER', 'SPOP', 'HRANDFIELD'].entries()) {
  const figures = columns.map((column) => column[row]!.toFixed(2));
  console.log([name, ...figures].map((cell) => cell.padStart(12)).join(''));
}
process.exit(0);
