import { describe, expect, it } from 'vitest';
import { Config } from '../../../../src/embedded/core/parameter/config.ts';
import {
  applyParameter,
  findParameter,
  formatParameter,
  type Parameter,
  parameterNames,
  parseParameterValue,
} from '../../../../src/embedded/core/parameter/parameter.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';

const find = (name: string): Parameter => {
  const parameter = findParameter(name);
  if (parameter === undefined) throw new Error(`no parameter is called ${name}`);
  return parameter;
};
const read = (name: string, text: string, atStart = false) =>
  parseParameterValue(new Config(), find(name), { text, atStart });

describe('configuration parameters', () => {
  it('accept their default values, at startup and at runtime', () => {
    const config = new Config();
    for (const name of parameterNames())
      for (const atStart of [false, true]) {
        const text = formatParameter(config, find(name));
        expect(parseParameterValue(config, find(name), { text, atStart }), name).toHaveProperty('value');
      }
  });

  it('that have a field in the Config class can be changed, rather than accepting only one fixed value', () => {
    expect(Object.keys(new Config()).filter((name) => findParameter(name)?.fixedValue !== undefined)).toEqual(
      [],
    );
  });

  it('are found by their legacy names, case-insensitively', () => {
    expect(findParameter('lua-time-limit')).toBe(findParameter('busy-reply-threshold'));
    expect(findParameter('HASH-MAX-ZIPLIST-ENTRIES')?.name).toBe('hash-max-listpack-entries');
    expect(findParameter('slave-read-only')?.name).toBe('replica-read-only');
    expect(findParameter('constructor')).toBeUndefined();
  });

  it.each([
    ['', 0],
    ['1', 1],
    ['1k', 1000],
    ['1kb', 1024],
    ['2MB', 2 * 1024 ** 2],
    ['1g', 1e9],
    ['1gb', 1024 ** 3],
  ])('parse %j as a memory size', (text, value) => {
    expect(read('stream-node-max-bytes', text)).toEqual({ value });
  });

  it.each(['x', '-1', '1.5', '1tb', '9'.repeat(30)])('reject %j as a memory size', (text) => {
    expect(read('stream-node-max-bytes', text)).toHaveProperty('problem');
  });

  it.each([
    ['now NOSAVE', 'nosave now'],
    ['force save now', 'save now force'],
    ['default now', 'now'],
    ['default', 'default'],
  ])('parse %j as shutdown options', (text, value) => {
    expect(read('shutdown-on-sigterm', text)).toEqual({ value });
  });

  it('parse unixsocketperm as octal, and reject leading zeros in other numbers', () => {
    expect(read('unixsocketperm', '0750', true)).toEqual({ value: 750 });
    expect(read('unixsocketperm', '780', true)).toHaveProperty('problem');
    expect(read('timeout', '0300')).toHaveProperty('problem');
    expect(read('timeout', '0')).toEqual({ value: 0 });
  });

  it.each(['save nosave', '', 'now zzz', ' now'])('reject %j as shutdown options', (text) => {
    expect(read('shutdown-on-sigterm', text)).toHaveProperty('problem');
  });

  it('accept activedefrag yes at startup although it is unsupported, and report it as no', () => {
    const problem = "only the value 'no' is supported";
    expect(read('activedefrag', 'yes')).toEqual({ problem });
    expect(read('activedefrag', 'yes', true)).toEqual({ value: true });
    const { core } = new Engine();
    applyParameter(core, find('activedefrag'), true);
    expect(formatParameter(core.config, find('activedefrag'))).toBe('no');
  });

  it('such as port can be set at startup but not at runtime', () => {
    expect(read('port', '7000')).toEqual({ problem: 'this parameter can only be set at startup' });
    expect(read('port', '7000', true)).toEqual({ value: 7000 });
    expect(read('tcp-backlog', '100', true)).toEqual({ value: 100 });
    expect(read('appendfilename', 'ours.aof', true)).toEqual({ value: 'ours.aof' });
    for (const text of ['', '..', 'a/b', 'a\\b'])
      expect(read('appendfilename', text, true), text).toHaveProperty('problem');
  });
});
