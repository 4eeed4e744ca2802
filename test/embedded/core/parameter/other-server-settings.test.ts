import { describe, expect, it } from 'vitest';
import { Config } from '../../../../src/embedded/core/parameter/config.ts';
import { findSetting, settingNames } from '../../../../src/embedded/core/parameter/other-server-settings.ts';
import {
  findParameter,
  formatParameter,
  isValueIgnored,
  type Parameter,
  parameterNames,
  parseParameterValue,
} from '../../../../src/embedded/core/parameter/parameter.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

const find = (name: string): Parameter => {
  const parameter = findSetting(name);
  if (parameter === undefined) throw new Error(`no setting is called ${name}`);
  return parameter;
};
const read = (name: string, text: string) =>
  parseParameterValue(new Config(), find(name), { text, atStart: true });
const foreign = settingNames().slice(parameterNames().length);

describe('settings from other server versions', () => {
  it('have unique names that redis-server 7.0 does not have', () => {
    expect(foreign.length).toBeGreaterThan(50);
    expect(foreign.filter((name) => findParameter(name) !== undefined)).toEqual([]);
    expect(new Set(settingNames()).size).toBe(settingNames().length);
  });

  it('accept their default values, which are not reported as ignored', () => {
    const config = new Config();
    for (const name of foreign) {
      const text = formatParameter(config, find(name));
      expect(read(name, text), name).toHaveProperty('value');
      expect(isValueIgnored(find(name), text), name).toBe(false);
    }
  });

  it.each([
    ['commandlog-execution-slower-than', 'slowlog-log-slower-than'],
    ['commandlog-slow-execution-max-len', 'slowlog-max-len'],
    ['PrimaryAuth', 'masterauth'],
    ['primaryuser', 'masteruser'],
    ['server-cpulist', 'server_cpulist'],
  ])('%s is an alias of %s', (name, known) => {
    expect(find(name)).toBe(findParameter(known));
  });

  it.each([
    ['set-max-listpack-entries', '256'],
    ['locale-collate', 'C'],
    ['hide-user-data-from-log', 'yes'],
    ['replica-full-sync-buffer-limit', '100mb'],
    ['activedefrag', 'yes'],
    ['syslog-enabled', 'YES'],
  ])('%s %s is accepted but ignored', (name, text) => {
    expect(read(name, text)).toHaveProperty('value');
    expect(isValueIgnored(find(name), text)).toBe(true);
  });

  it.each([
    ['set-max-listpack-entries', 'many', "argument couldn't be parsed into an integer"],
    ['hide-user-data-from-log', 'maybe', "argument must be 'yes' or 'no'"],
    ['import-mode', 'yes', "only the value 'no' is supported"],
    ['preload-file', 'data.rdb', "only the value '' is supported"],
    ['tls-auth-clients-user', 'CN', "only the value 'off' is supported"],
  ])('%s %s is rejected', (name, text, problem) => {
    expect(read(name, text)).toEqual({ problem });
    expect(isValueIgnored(find(name), text)).toBe(false);
  });
});

it.each(['primaryauth', 'primaryuser'])('SLOWLOG hides the value of %s', (name) => {
  const engine = new Engine({ compat: 'valkey-9.1', config: { 'slowlog-log-slower-than': 0 } });
  engine.call('CONFIG', 'SET', name, 'secret');
  expect(JSON.stringify(engine.call('SLOWLOG', 'GET', 1))).toContain(
    `["CONFIG","SET","${name}","(redacted)"]`,
  );
});
