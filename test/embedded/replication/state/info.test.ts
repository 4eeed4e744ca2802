import { describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { addressOf } from '../../../../src/embedded/replication/state/info.ts';

describe('the address that an engine announces to other servers', () => {
  it.each([
    [{ bind: '* -::*' }, '127.0.0.1'],
    [{ bind: '0.0.0.0' }, '127.0.0.1'],
    [{ bind: '-10.0.0.7 127.0.0.1' }, '10.0.0.7'],
    [{ bind: '10.0.0.7', 'replica-announce-ip': 'redis.example' }, 'redis.example'],
  ])('with the settings %o has the host %s', (config, host) => {
    const { core } = new Engine({ config: { 'replica-announce-port': 7000 } });
    expect(addressOf({ config: { ...core.config, ...config } })).toEqual({ host, port: 7000 });
  });
});
