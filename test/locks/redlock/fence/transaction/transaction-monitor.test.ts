/** The errors of a `COMMIT` that count as a rollback on MySQL. */
import { expect, it } from 'vitest';
import { MarkTable } from '../../../../../src/locks/redlock/fence/transaction/mark-table.ts';
import { createMonitor } from '../../../../../src/locks/redlock/fence/transaction/transaction-monitor.ts';
import { resolveHost } from '../../../../../src/locks/redlock/wiring/host.ts';

it.each([
  ['a deadlock', 1_213, true],
  ['a read-only server', 1_290, true],
  ['a lost connection', 2_013, false],
  ['Group Replication, whose other members may have committed', 3_101, false],
])('knows whether an error from %s confirms a rollback', (_, errno, expected) => {
  const table = new MarkTable({ dialect: 'mysql', query: () => [] });
  const monitor = createMonitor(table, resolveHost(), { hasSavepoints: true, endsWithCommit: () => true });
  const error = Object.assign(new Error('the commit failed'), { errno });
  expect(monitor.isRolledBack({} as never, error, undefined)).toBe(expected);
});
