import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../src/embedded/commands/table.ts';
import {
  commandRestriction,
  findTarget,
  flagRestriction,
  memberRestriction,
  unknownTargetMessage,
} from '../../../../src/embedded/portable/target/target.ts';
import type { Target } from '../../../../src/embedded/portable/target/target-types.ts';
import { TARGETS } from '../../../../src/embedded/portable/target/targets.ts';

const named = (name: string): Target => findTarget(name) as Target;

describe('looking up a portability target (a Redis-compatible server) by name', () => {
  it('matches names and aliases case-insensitively', () => {
    expect(named('Dragonfly').displayName).toBe('Dragonfly');
    expect(named('redis-enterprise')).toBe(named('redis-cloud'));
  });

  it('suggests the closest name and lists all targets if the name is unknown', () => {
    expect(findTarget('dragonfy')).toBeUndefined();
    expect(unknownTargetMessage('dragonfy')).toMatch(
      /^unknown target 'dragonfy'; did you mean dragonfly\? The targets are cluster, elasticache-serverless, /,
    );
    expect(unknownTargetMessage('oracle')).toMatch(/^unknown target 'oracle'\. The targets are cluster, /);
  });
});

describe('command support of each Redis-compatible server', () => {
  it.each([
    ['dragonfly', 'FLUSHALL', 'not allowed from script'],
    ['elasticache-serverless', 'object|encoding', 'ERR This Redis command is not allowed from script'],
    ['garnet', 'xadd', undefined],
    ['keydb', 'lmpop', undefined],
    ['keydb', 'hgetex', undefined],
    ['redis-cloud', 'slowlog', undefined],
    ['kvrocks', 'TOUCH', undefined],
    ['elasticache', 'migrate', undefined],
    ['memorystore', 'object', undefined],
    ['azure-managed-redis', 'info', undefined],
  ])('%s rejects %s', (target, command, reply) => {
    expect(commandRestriction(named(target), command)).toMatchObject({ verdict: 'fails' });
    expect(commandRestriction(named(target), command)?.reply).toBe(reply);
  });

  it.each([
    ['dragonfly', 'get'],
    ['keydb', 'getdel'],
    ['keydb', 'no-such-command'],
    ['cluster', 'xadd'],
    ['envoy', 'sort'],
    ['cluster', 'increx'],
    ['upstash', 'json.get'],
  ])('%s allows %s', (target, command) => {
    expect(commandRestriction(named(target), command)).toBeUndefined();
  });

  it.each([
    ['dragonfly', 'increx', '8.8.0'],
    ['memorystore', 'json.get', '8.0.0'],
  ])('%s may not support %s', (target, command, version) => {
    expect(commandRestriction(named(target), command)).toEqual({
      verdict: 'unknown',
      note: expect.stringContaining(version),
    });
  });

  it('Garnet supports no stream commands', () => {
    const streams = [...commandTable.values()].filter(({ group }) => group === 'stream');
    expect(streams.filter(({ name }) => commandRestriction(named('garnet'), name) === undefined)).toEqual([]);
  });

  it("every command named in a server's list of restrictions is a command that tidelock knows", () => {
    const listed = TARGETS.flatMap(({ restrictedCommands = [] }) =>
      restrictedCommands.flatMap(([names]) => names.split(' ')),
    );
    expect(listed.filter((name) => commandTable.get(name) === undefined)).toEqual([]);
  });
});

it('unsupported redis.* functions are found with and without the redis. prefix', () => {
  expect(memberRestriction(named('dragonfly'), 'redis.set_repl')).toMatchObject({ verdict: 'fails' });
  expect(memberRestriction(named('kvrocks'), 'replicate_commands')).toMatchObject({ verdict: 'fails' });
  expect(memberRestriction(named('dragonfly'), 'redis.call')).toBeUndefined();
});

it('Kvrocks is known to reject the shebang flag allow-oom, but not no-writes', () => {
  expect(flagRestriction(named('kvrocks'), 'allow-oom')).toMatchObject({ verdict: 'fails' });
  expect(flagRestriction(named('kvrocks'), 'no-writes')).toBeUndefined();
});
