/** Who has started a server that appears during a run. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { findStarter } from '../../../../src/test-tools/testing/guard/late-server.ts';
import { listAncestry, listPortHolders } from '../../../../src/test-tools/testing/guard/processes.ts';
import { IS_WINDOWS } from '../../../support/platform.ts';

const at = (pid: number, group: number, hasTerminal = true) => ({ pid, parent: 0, group, hasTerminal });
const [init, shell, npm, root] = [at(1, 1, false), at(10, 10), at(20, 20), at(21, 20)];

it.each([
  ['a child of the run', [at(30, 20), root, npm, shell, init], 'run'],
  ['a detached child of the run', [at(30, 30, false), root, npm, shell, init], 'run'],
  ['a background job whose shell has exited', [at(30, 20), init], 'run'],
  ['a command in another terminal', [at(30, 30), at(11, 11), init], 'user'],
  ['a job in the same terminal', [at(30, 30), shell, init], 'user'],
  ['a sibling of the run', [at(30, 20), npm, shell, init], 'user'],
  ['a daemon', [at(30, 30, false), init], 'unknown'],
  ["a container's proxy", [at(30, 5, false), at(5, 5, false), init], 'unknown'],
  ['a process that has exited', [], 'unknown'],
])('%s', (_, server, expected) => {
  expect(findStarter(server, [root, npm, shell, init])).toBe(expected);
});

it.skipIf(IS_WINDOWS)('finds the process that listens on a port, and its parent', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  expect(listPortHolders((server.address() as AddressInfo).port)).toEqual([process.pid]);
  expect(listAncestry(process.pid)[0]).toMatchObject({ pid: process.pid, parent: process.ppid });
});
