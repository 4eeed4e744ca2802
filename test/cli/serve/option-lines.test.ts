import { describe, expect, it } from 'vitest';
import { parseOptionDirectives } from '../../../src/cli/serve/option-lines.ts';
import { settingsOf } from '../../../src/cli/serve/setting.ts';

const read = (...args: string[]) =>
  parseOptionDirectives(args, ['port', 'quiet']).map((line) => [line.name, ...line.args]);
const valuesOf = (...args: string[]) =>
  settingsOf(parseOptionDirectives(args, [])).map(({ parameter, value }) => [parameter.name, value]);

describe('a command-line option of tidelock serve', () => {
  it('becomes a configuration line, with all arguments up to the next option', () => {
    expect(read('--bind', '127.0.0.1', '-::1', '--maxclients=5', '--rename-command', 'FLUSHALL', '')).toEqual(
      [
        ['bind', '127.0.0.1', '-::1'],
        ['maxclients', '5'],
        ['rename-command', 'FLUSHALL', ''],
      ],
    );
  });

  it('may contain its values in the same argument, as in Docker Compose files', () => {
    expect(read('--save 3600 1000 600 10000', '--requirepass "open sesame"', '--maxmemory 1gb ')).toEqual([
      ['save', '3600', '1000', '600', '10000'],
      ['requirepass', 'open sesame'],
      ['maxmemory', '1gb'],
    ]);
    expect(() => read('--masterauth "open')).toThrow('--masterauth: a quote is not closed');
  });

  it('may omit the dashes if it comes first', () => {
    expect(read('loglevel', 'verbose', '--timeout', '5')).toEqual([
      ['loglevel', 'verbose'],
      ['timeout', '5'],
    ]);
    expect(() => read('nosuch', '5')).toThrow("unknown option 'nosuch'");
  });

  it('may have a value that starts with dashes, or no value', () => {
    expect(read('--masterauth', '--secret', '--save', '--logfile', '--appendonly', 'yes')).toEqual([
      ['masterauth', '--secret'],
      ['save', ''],
      ['logfile', ''],
      ['appendonly', 'yes'],
    ]);
  });

  it("accumulates when repeated if it does so in redis.conf: --save does, --bind doesn't", () => {
    expect(valuesOf('--save', '900', '1', '--save', '300', '10')).toEqual([['save', '900 1 300 10']]);
    expect(valuesOf('--save', '900', '1', '--save', '', '--save', '60 5')).toEqual([['save', '60 5']]);
    expect(valuesOf('--bind', 'localhost', '--bind', '0.0.0.0')).toEqual([['bind', '0.0.0.0']]);
  });

  it('has quotes stripped from its value only if it takes several values, like --bind', () => {
    expect(valuesOf('--save', '900', '1', '--save', '""')).toEqual([['save', '']]);
    expect(valuesOf('--bind', '"127.0.0.1" -::1')).toEqual([['bind', '127.0.0.1 -::1']]);
    expect(valuesOf('--requirepass', '"secret"')).toEqual([['requirepass', '"secret"']]);
  });

  it.each([
    [['--maxclient', '5'], "unknown option '--maxclient'\n(Did you mean --maxclients?)"],
    [['--timeout', '5', '--maxclient', '5'], "unknown option '--maxclient'\n(Did you mean --maxclients?)"],
    [['--prt=5'], "unknown option '--prt'\n(Did you mean --port?)"],
    [['--maxmemroy 5mb'], "unknown option '--maxmemroy'\n(Did you mean --maxmemory?)"],
    [['--sentinel'], "unknown option '--sentinel': use 'tidelock sentinel' to run sentinels"],
    [['--xyzzy'], "unknown option '--xyzzy'"],
    [['-x'], "unknown option '-x'"],
  ])('is rejected if it is unknown: %j', (args, message) => {
    expect(() => read(...args)).toThrow(new Error(message));
  });
});
