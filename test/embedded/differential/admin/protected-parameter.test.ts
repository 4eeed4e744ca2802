/** Tests `enable-protected-configs`, which controls who may change the snapshot file. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AccessLevel } from '../../../../src/embedded/core/parameter/config.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

it.skipIf(!oracleAvailable).each<AccessLevel>(['yes', 'no', 'local'])(
  'CONFIG SET dbfilename matches redis-server with enable-protected-configs %s (needs redis-server)',
  async (allowance) => {
    const dir = createTemporaryDirectory();
    const oracle = await requireOracle(['--enable-protected-configs', allowance]);
    const theirs = await RawConnection.connect(oracle.port);
    const engine = await Engine.open({ dir, compat: REFERENCE_COMPAT });
    engine.core.config['enable-protected-configs'] = allowance;
    const ours = new EngineConnection(engine);
    const requests = `CONFIG SET dbfilename other.rdb | CONFIG SET dbfilename a/b | CONFIG GET dbfilename | SAVE |
      CONFIG SET enable-protected-configs no | CONFIG GET enable-protected-configs`;
    for (const args of requests.split('|').map((request) => request.trim().split(' ')))
      expect(ours.call(args)).toBe(await theirs.call(...args));
    expect(existsSync(join(dir, 'other.rdb'))).toBe(allowance !== 'no');
    theirs.close();
    await Promise.all([oracle.stop(), engine.close()]);
  },
);
