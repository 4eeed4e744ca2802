/** `node:os` for a simulated process. It returns fixed values, so that a run replays identically on any real computer. */

import { MS_PER_S } from '../../../base/clock/time-units.ts';
import type { World } from '../../../base/world.ts';
import { createStubModule } from './stub-modules.ts';

const TOTAL_MEMORY_BYTES = 2 ** 33;

/** Creates `node:os`. */
export function createVirtualOs(world: World, hostname = 'lab'): object {
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 };
  return createStubModule('os', {
    EOL: '\n',
    arch: () => 'x64',
    availableParallelism: () => 1,
    cpus: () => [{ model: 'lab', speed: 0, times }],
    endianness: () => 'LE',
    freemem: () => TOTAL_MEMORY_BYTES,
    homedir: () => '/',
    hostname: () => hostname,
    loadavg: () => [0, 0, 0],
    machine: () => 'x86_64',
    networkInterfaces: () => ({}),
    platform: () => 'linux',
    release: () => '0',
    tmpdir: () => '/tmp',
    totalmem: () => TOTAL_MEMORY_BYTES,
    type: () => 'Linux',
    uptime: () => Math.floor(world.monotonicMs() / MS_PER_S),
    userInfo: () => ({ username: 'lab', uid: 0, gid: 0, shell: null, homedir: '/' }),
    version: () => 'lab',
  });
}
