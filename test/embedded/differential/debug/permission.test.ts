/** Tests `enable-debug-command`, which controls who may use DEBUG. */
import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { ErrorReply, OK } from '../../../../src/base/reply.ts';
import { SILENT_PEER } from '../../../../src/embedded/core/client/session.ts';
import type { Config } from '../../../../src/embedded/core/parameter/config.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';

type Permission = Config['enable-debug-command'];

function engineThatAllows(permission: Permission): Engine {
  const engine = new Engine({ compat: REFERENCE_COMPAT });
  engine.core.config['enable-debug-command'] = permission;
  return engine;
}

describe.skipIf(!oracleAvailable)('DEBUG from a local client (needs redis-server)', () => {
  it.each<Permission>(['yes', 'no', 'local'])(
    'matches redis-server with enable-debug-command %s',
    async (permission) => {
      const oracle = await requireOracle(['--enable-debug-command', permission]);
      const theirs = await RawConnection.connect(oracle.port);
      const ours = new EngineConnection(engineThatAllows(permission));
      for (const args of [['DEBUG', 'SLEEP', '0'], ['DEBUG', 'NOSUCH'], ['DEBUG']])
        expect(ours.call(args)).toBe(await theirs.call(...args));
      theirs.close();
      await oracle.stop();
    },
  );
});

describe('DEBUG with enable-debug-command local', () => {
  it.each([
    ['', true],
    ['in-process', true],
    ['/run/redis.sock:0', true],
    ['127.0.0.1:50000', true],
    ['127.0.0.2:50000', true],
    ['[::1]:50000', true],
    ['[::ffff:127.0.0.1]:50000', true],
    ['192.0.2.7:50000', false],
    ['[2001:db8::1]:50000', false],
    ['undefined:undefined', false],
  ])('is allowed only from loopback addresses and Unix sockets (address %j: %j)', (addr, isAllowed) => {
    const { core } = engineThatAllows('local');
    const facts = { ...SILENT_PEER.describe(), addr };
    const session = core.clients.open({ ...SILENT_PEER, describe: () => facts });
    const reply = core.executor.execute(session, core.commands.get('debug'), ['DEBUG', 'JMAP'].map(bytes));
    if (isAllowed) expect(reply).toBe(OK);
    else expect(reply).toBeInstanceOf(ErrorReply);
  });
});
