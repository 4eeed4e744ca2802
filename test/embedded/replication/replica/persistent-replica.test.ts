/** Tests that a replica with a data directory persists its master's data. */
import { expect, it, onTestFinished } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { infoOf, replicationOf } from '../../../support/replication/engines.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';

it.each([
  ['snapshot, in-process', false, false],
  ['AOF, in-process', true, false],
  ['AOF, over a socket', true, true],
])(
  "a replica with a data directory has its master's data after a restart: %s",
  async (_title, appendonly, usesSocket) => {
    const dir = createTemporaryDirectory();
    const master = new Engine();
    onTestFinished(() => master.close());
    const { port } = await master.listen();
    master.call('SET', 'before', '1');
    const replica = await Engine.open({ dir, appendonly, ...(appendonly && { save: '' }) });
    replica.call('SET', 'own', 'lost');
    if (usesSocket) replica.call('REPLICAOF', '127.0.0.1', port);
    else replicationOf(replica).replicateFrom(master.core);
    await until('the replica to follow', () => infoOf(replica).master_link_status === 'up');
    master.call('RPUSH', 'later', 'a', 'b');
    await until('the last write', () => replica.call('EXISTS', 'later') === 1);
    master.call('SET', 'last', '1');
    if (usesSocket) await until('the last write', () => replica.call('EXISTS', 'last') === 1);
    await replica.close();
    const again = await Engine.open({ dir });
    onTestFinished(() => again.close());
    expect(again.call('DEBUG', 'DIGEST')).toBe(master.call('DEBUG', 'DIGEST'));
  },
);
