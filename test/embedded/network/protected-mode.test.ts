/** Tests only the decision logic: no test uses an interface other than loopback. */
import { describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import {
  isDeniedByProtectedMode,
  PROTECTED_MODE_MESSAGE,
} from '../../../src/embedded/network/protected-mode.ts';

const LOOPBACK = ['127.0.0.1', '127.3.2.1', '::1', '::ffff:127.0.0.1', undefined];
const REMOTE = ['192.0.2.7', '::ffff:192.0.2.7', '2001:db8::1', 'fe80::1', '1.127.0.0'];

describe('protected mode', () => {
  it('rejects non-loopback clients when no password is set', () => {
    const { core } = new Engine();
    expect(REMOTE.filter((address) => isDeniedByProtectedMode(core, address))).toEqual(REMOTE);
    expect(LOOPBACK.filter((address) => isDeniedByProtectedMode(core, address))).toEqual([]);
  });

  it('accepts all clients when a password is set or protected mode is off', () => {
    const withPassword = new Engine({ password: 'secret' });
    const switchedOff = new Engine({ config: { 'protected-mode': false } });
    for (const { core } of [withPassword, switchedOff])
      expect(REMOTE.filter((address) => isDeniedByProtectedMode(core, address))).toEqual([]);
  });

  it('is controlled by a listen() option and by CONFIG SET', async () => {
    const engine = new Engine();
    const state = () => engine.call('CONFIG', 'GET', 'protected-mode');
    await engine.listen();
    expect(state()).toEqual({ 'protected-mode': 'yes' });
    await engine.listen({ protectedMode: false });
    expect(state()).toEqual({ 'protected-mode': 'no' });
    engine.call('CONFIG', 'SET', 'protected-mode', 'yes');
    expect(engine.core.config['protected-mode']).toBe(true);
    await engine.close();
  });

  it('sends its DENIED error as a single RESP line', () => {
    expect(PROTECTED_MODE_MESSAGE).toMatch(/^-DENIED [^\r\n]+\r\n$/);
  });
});
