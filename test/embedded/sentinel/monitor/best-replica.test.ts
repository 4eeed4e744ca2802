import { expect, it } from 'vitest';
import { selectBestReplica } from '../../../../src/embedded/sentinel/monitor/best-replica.ts';
import type { WatchedServer } from '../../../../src/embedded/sentinel/monitor/watched-server.ts';

function server(runId: string, facts: Partial<WatchedServer> = {}): WatchedServer {
  return { runId, role: 'replica', priority: 100, offset: 0, ...facts } as WatchedServer;
}

it.each([
  ['no server if there are no replicas', [], undefined],
  [
    'the replica with the lowest priority number',
    [server('a', { offset: 9 }), server('b', { priority: 1 })],
    'b',
  ],
  [
    'the replica with the highest offset if priorities are equal',
    [server('a'), server('b', { offset: 9 })],
    'b',
  ],
  ['the replica with the lowest run ID if offsets are equal too', [server('b'), server('a')], 'a'],
  ['only a replica whose priority is not 0', [server('a', { priority: 0 }), server('b')], 'b'],
  ['no server that is already a master', [server('a', { role: 'master' })], undefined],
] as const)('a failover selects %s', (_title, servers, expected) => {
  expect(selectBestReplica(servers)?.runId).toBe(expected);
});
