import { describe, expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { parseOptionDirectives } from '../../../src/cli/serve/option-lines.ts';
import {
  applySettings,
  checkSettings,
  describeIgnoredSettings,
  settingsOf,
} from '../../../src/cli/serve/setting.ts';
import { exposureWarnings } from '../../../src/cli/terminal/exposure.ts';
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
    expect(describeIgnoredSettings(new Engine().core, settings)).toBe(
      'These settings have no effect in tidelock: --activedefrag, --syslog-ident',
    );
  });

  /** Applies lines such as `timeout 7` to a new engine, and returns it with the warning. */
  function apply(...lines: readonly string[]) {
    const settings = settingsOf(
      lines.map((line) => {
        const [name = '', ...args] = line.split(' ');
        return { name, args: args.map(bytes), location: 'conf' };
      }),
    );
    const { core } = new Engine();
    checkSettings(settings);
    applySettings(core, settings);
    return { core, warning: describeIgnoredSettings(core, settings) };
  }

  it('of Redis 8.12 and Valkey 9.2 are accepted silently at their defaults', () => {
    const redis = ['bitmap-default-roaring no', 'stream-stats no', 'json-auto-create-deep-paths no'];
    const valkey = [
      'forkless-policy require-fork',
      'repl-compression no',
      'maxclients-reserved 0',
      'hotkeys-top-k 0',
    ];
    expect(apply(...redis, ...valkey).warning).toBeUndefined();
  });

  it("of newer servers share one warning if they can't change replies or data, and it shows no passwords", () => {
    const { core, warning } = apply(
      'priority-subnets 10.0.0.0/8 127.0.0.1/32',
      'tls-alt-key-file-pass secret',
      'rdbcompression lz4',
    );
    expect(warning).toBe(
      "These settings have no effect in tidelock: conf: priority-subnets, conf: tls-alt-key-file-pass, conf: rdbcompression (using 'yes' instead)",
    );
    expect(core.config.rdbcompression).toBe(true);
  });

  it.each([
    ['bitmap-default-roaring yes', "only the value 'no' is supported"],
    ['maxmemory-scripts 10mb', "only the value '0' is supported"],
    ['rdbcompression lz5', "must be 'yes' or 'no'"],
    ['hotkey-top-k 5', 'did you mean hotkeys-top-k?'],
    ['something-from-next-year yes', 'if it is for a server newer than Redis 8.12 or Valkey 9.2, remove it'],
  ])('are rejected if they would change replies, or are unknown: %s', (line, message) => {
    expect(() => apply(line)).toThrow(message);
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
      const { core } = new Engine({ config: settings });
      const [notice] = exposureWarnings(core, hosts);
      if (text === undefined) expect(notice).toBeUndefined();
      else expect(notice).toMatch(text);
    },
  );
});
