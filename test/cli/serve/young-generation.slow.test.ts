import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../src/cli/serve/young-generation.ts', import.meta.url).href;

/** Prints a semi-space's capacity in MiB after a busy period, after V8 has shrunk it, and after more work. */
const PROGRAM = `
import { getHeapSpaceStatistics } from 'node:v8';
import { limitYoungGeneration } from '${MODULE}';
function size() {
  const space = getHeapSpaceStatistics().find((each) => each.space_name === 'new_space');
  return Math.round((space.space_used_size + space.space_available_size) / 2 ** 20);
}
const [data, request] = [[], Buffer.alloc(80)];
async function store(count, isKept) {
  for (let done = 0; done < count; done += 1000) {
    if (!isKept && data.length > 200_000) data.length = 0;
    for (let i = 0; i < 1000; i++) data.push(request.latin1Slice(i % 2));
    await new Promise((resolve) => setImmediate(resolve));
  }
  return size();
}
limitYoungGeneration();
const busy = await store(600_000, false);
data.length = 0;
gc({ type: 'major', flavor: 'last-resort' });
const idle = size();
console.log(JSON.stringify({ busy, idle, busyAgain: await store(600_000, false), large: await store(3e6, true) }));
`;

it("a server's young generation stays small, grows back after an idle period, and grows with the data", () => {
  const flags = ['--expose-gc', '--input-type=module', '--eval', PROGRAM];
  const { busy, idle, busyAgain, large } = JSON.parse(
    execFileSync(process.execPath, flags, { encoding: 'utf8' }),
  );
  expect(busy).toBeLessThanOrEqual(8);
  expect(idle).toBeLessThanOrEqual(1);
  expect(busyAgain).toBeGreaterThanOrEqual(3);
  expect(large).toBeGreaterThan(8);
});
