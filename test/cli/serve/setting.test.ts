import { describe, expect, it } from 'vitest';
import { parseOptionDirectives } from '../../../src/cli/serve/option-lines.ts';
import { exposureWarning } from '../../../src/cli/serve/serve.ts';
import { applySettings, describeIgnoredSettings, settingsOf } from '../../../src/cli/serve/setting.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

const read = (...args: string[]) => settingsOf(parseOptionDirectives(args, []));

describe('settings', () => {
  it('accept several values for tls-protocols', () => {
    const [setting] = read('--tls-protocols', 'TLSv1.2', 'TLSv1.3');
    expect(setting?.value).toBe('TLSv1.2 TLSv1.3');
  });

  it('are applied before the first client connects, and an unsupported value is rejected by name', () => {
    const { core } = new Engine();
    applySettings(core, read('--timeout', '7', '--notify-keyspace-events', 'KEA', '--save', ''));
    expect([core.config.timeout, core.keyspace.eventMask > 0]).toEqual([7, true]);
    expect(() => applySettings(core, read('--import-mode', 'yes'))).toThrow(
      "--import-mode yes: only the value 'no' is supported",
    );
  });

  it('are logged as having no effect only if they ask for something that tidelock ignores', () => {
    const args = ['--activedefrag', 'yes', '--locale-collate', '', '--set-max-listpack-entries', '128'];
    const settings = read(...args, '--maxclients', '5', '--syslog-ident=tide');
    expect(describeIgnoredSettings(new Engine().core, settings)).toEqual([
      '--activedefrag yes has no effect in tidelock',
      '--syslog-ident tide has no effect in tidelock',
    ]);
  });

  it('reject extra values without printing what may be a password', () => {
    const wrong = ['--requirepass', 'open', 'sesame'];
    expect(() => read(...wrong)).toThrow(
      /^--requirepass takes one value: put quotes around a value that contains spaces$/,
    );
  });
});

describe('the startup warning about network exposure', () => {
  it.each([
    [['127.0.0.1', '-::1', 'localhost'], { 'protected-mode': false }, undefined],
    [['0.0.0.0'], { requirepass: 'secret' }, undefined],
    [['0.0.0.0'], {}, /^Protected mode: .*refused/],
    [
      ['127.0.0.1', '::'],
      { 'protected-mode': false },
      /^Warning: no password is set, so anyone who can reach :: can/,
    ],
  ])(
    'is printed only if a non-loopback address has no password (bind %j, settings %j)',
    (hosts, settings, text) => {
      const { core } = new Engine();
      const notice = exposureWarning(Object.assign(core.config, settings), hosts);
      if (text === undefined) expect(notice).toBeUndefined();
      else expect(notice).toMatch(text);
    },
  );
});
