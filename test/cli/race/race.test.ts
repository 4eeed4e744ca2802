/** `tidelock race` explores a file, and reports through its exit code whether there is a race condition. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { race } from '../../../src/cli/race/race.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

/** Runs the command on a file with this source, and returns its output and exit code. */
async function run(text: string, options = {}): Promise<readonly [string, typeof process.exitCode]> {
  const lines: string[] = [];
  for (const name of ['log', 'error'] as const)
    vi.spyOn(console, name).mockImplementation((line) => void lines.push(String(line)));
  const file = join(directory, `${Math.random()}.race.ts`);
  writeFileSync(file, text);
  await race(file, options);
  return [lines.join('\n').replaceAll(directory, ''), process.exitCode];
}

const ADD = `
const add = async (redis: { get(key: string): Promise<string>; set(key: string, value: number): Promise<string> }) => {
  await redis.set('total', Number(await redis.get('total')) + 1);
};
export const clients = [add, add];`;

it('prints a race condition with the command to reproduce it, and exits with code 1', async () => {
  const [text, code] = await run(ADD);
  expect(text).toMatch(/^Race condition: total is 1, but if the calls run one at a time, it is 2\.\n/);
  expect(text).toMatch(/To reproduce: npx tidelock race .*\.race\.ts --order abba$/);
  expect(code).toBe(1);
});

it('prints the schedules that it has tried if it finds no race condition', async () => {
  const [text, code] = await run(`${ADD}\nexport const setup = (redis: any) => redis.set('total', 3);`, {
    order: 'aabb',
  });
  expect(text).toBe('No race in the schedule aabb (1 schedule tried).');
  expect(code).toBeUndefined();
});

it('exits with code 2 and explains the required export if the file has no clients array', async () => {
  const [text, code] = await run('export const callers = [];');
  expect(text).toMatch(/^.*\.race\.ts must export an array called `clients`, as in: export const clients = /);
  expect(code).toBe(2);
});

it("exits with code 2 and shows the steps if it can't judge, until the file exports the line that it names", async () => {
  const source = `const take = async (redis: any) => (await redis.set('lock', 1, 'NX')) && redis.del('lock');
export const clients = [take, take];`;
  const [text, code] = await run(source);
  expect(text).toMatch(/^Can't judge: .*SET lock.*result === null.*npx tidelock race \S+ --order ab\w*$/s);
  expect(code).toBe(2);
  process.exitCode = undefined;
  const settled = await run(`${source}\nexport const refused = (result: unknown) => result === null;`);
  expect(settled).toEqual([expect.stringMatching(/No race in any interleaving/), undefined]);
});

it('starts from the `data` that the file exports', async () => {
  const [text] = await run(`${ADD}\nexport const data = { total: 40 };`);
  expect(text).toMatch(/total is 41, but/);
});

const CLIENTS = "[(redis: any) => redis.incr('a')]";

it.each([
  ['export const invariant = () => {};', '"invariant" would be ignored. Rename it to "always"'],
  ['export const check = () => {};', '"check" would be ignored. Rename it to "finally"'],
  ['export const setUp = () => {};', '"setUp" would be ignored. Rename it to "setup"'],
  ["export const fault = ['crash'];", '"fault" would be ignored. Rename it to "faults"'],
  ['export const seconds = 5;', '"seconds" would be ignored. Pass --seconds instead'],
  ['export const beforeAll = () => {};', '"beforeAll" would be ignored. Rename it to "data"'],
  ['export default { data: {} };', '"data" would be ignored. Export it in the same way as "clients"'],
  ['export default { always() {} };', '"always" would be ignored. Export it in the same way as "clients"'],
])('refuses %s', async (line, problem) => {
  const [text, code] = await run(`export const clients = ${CLIENTS};\n${line}`);
  expect(text.split('\n')).toEqual([expect.stringContaining(problem)]);
  expect(code).toBe(2);
});

it.each([
  'export function checkout() {} export function order() {} export function worker() {}',
  'export const setupUser = () => {}; export const clientA = {}; export const date = 1;',
  'export const invariant = () => {}; export const always = invariant;',
])('accepts the helpers in %s', async (line) => {
  const [text] = await run(`export const clients = ${CLIENTS};\n${line}`);
  expect(text).toMatch(/^No race/);
});
