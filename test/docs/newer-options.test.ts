/** Sends every subcommand and option that docs/embedded/commands.md lists as newer than Redis 7.0 to a server. */
import { Redis } from 'ioredis';
import { describe, expect, it } from 'vitest';
import { Cluster, type CompatServer, Engine } from '../../src/index.ts';
import { readProjectFile } from '../support/project-files.ts';

const [, section = ''] =
  /## Options from newer versions([^#]*)/.exec(readProjectFile('docs/embedded/commands.md')) ?? [];
const LISTED = [...section.matchAll(/^\| `(.+?)` \|.*\| (`.+`) \|$/gm)].flatMap(
  ([, command = '', options = '']) =>
    options
      .slice(1, -1)
      .split('` `')
      .map((option) => ({ command, option })),
);

/** A call of each command, with `%` in place of the option. By default, the option directly follows the command. */
const CALLS: Readonly<Record<string, string>> = {
  BITOP: '% result a b',
  GEOSEARCH: 'places %',
  GEOSEARCHSTORE: 'result places %',
  HSCAN: 'hash 0 %',
  SET: 'key value %',
  XADD: 'stream % * field value',
  XREAD: 'STREAMS stream %',
  XREADGROUP: 'GROUP group consumer % STREAMS stream >',
  XTRIM: 'stream MAXLEN 1 %',
  ZINTER: '1 scores %',
  ZINTERSTORE: 'result 1 scores %',
  ZRANK: 'scores member %',
  ZREVRANK: 'scores member %',
  ZSCAN: 'scores 0 %',
  ZUNION: '1 scores %',
  ZUNIONSTORE: 'result 1 scores %',
};

/** The values that follow an option. A negated filter, such as `NOT-ID`, takes those of the plain one. */
const VALUES: Readonly<Record<string, string>> = {
  ADDR: '127.0.0.1:1',
  BYPOLYGON: '3 0 0 0 1 1 1',
  CAPA: 'r',
  CLAIM: '0',
  DB: '1',
  FLAGS: 'N',
  FLUSHSLOT: '1',
  ID: '99',
  IDLE: '100',
  IDMP: 'producer message',
  IDMPAUTO: 'producer',
  IFDEQ: '0123456789abcdef',
  IFDNE: '0123456789abcdef',
  IFEQ: 'old',
  IFNE: 'old',
  'IMPORT-SOURCE': 'OFF',
  IP: '127.0.0.2',
  LADDR: '127.0.0.1:1',
  'LIB-NAME': 'library',
  'LIB-VER': '1',
  MAXAGE: '100',
  MIGRATESLOTS: `SLOTSRANGE 1 1 NODE ${'0'.repeat(40)}`,
  NAME: 'name',
  'NO-TOUCH': 'ON',
  SETINFO: 'LIB-NAME library',
  SHOW: 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db',
  SKIPME: 'YES',
  'SLOT-STATS': 'SLOTSRANGE 1 1',
  TYPE: 'NORMAL',
  USER: 'default',
};

/** Options that can't succeed in the test's server. These errors show that the server has understood them. */
const STATE_ERRORS: Readonly<Record<string, RegExp>> = {
  'BGSAVE CANCEL': /Background saving is currently not in progress/,
  'CLUSTER CANCELSLOTMIGRATIONS': /No migrations ongoing/,
  'CLUSTER MIGRATESLOTS': /Unknown node name/,
  'SHUTDOWN FAILOVER': /cluster/,
  'SHUTDOWN SAFE': /Errors trying to SHUTDOWN/,
};

/** Returns the server's error message, or `accepted`. */
async function send(command: string, option: string, compat?: CompatServer): Promise<string> {
  const options = compat === undefined ? {} : { compat };
  const needsCluster = command === 'CLUSTER' || option === 'SAFE';
  await using cluster = needsCluster ? await Cluster.start({ masters: 1, ...options }) : undefined;
  await using standalone = new Engine(options);
  const engine = cluster?.masterOf(1).engine ?? standalone;
  engine.call('XGROUP', 'CREATE', 'stream', 'group', '$', 'MKSTREAM');
  engine.call('HSET', 'hash', 'field', 'value');
  engine.call('ZADD', 'scores', 1, 'member');
  engine.call('SCRIPT', 'LOAD', 'return 1');
  const words = `${option} ${VALUES[option.replace(/^NOT-/, '')] ?? ''}`.trim();
  const [name = '', ...args] = `${command} ${(CALLS[command] ?? '%').replace('%', words)}`.split(' ');
  const redis = new Redis(engine.ioredis());
  try {
    await redis.call(name, ...args);
    return 'accepted';
  } catch (error) {
    return String(error);
  } finally {
    redis.disconnect();
  }
}

it('reads the options of every row on the page', () => {
  expect(LISTED).toContainEqual({ command: 'BITOP', option: 'DIFF' });
  expect(LISTED).toHaveLength(section.match(/`[^`]+`/g)!.length - section.match(/^\| `/gm)!.length);
});

describe.each(LISTED)('$command $option', ({ command, option }) => {
  const accepted = STATE_ERRORS[`${command} ${option}`] ?? /^accepted$/;

  it('is accepted by default, but not by Redis 7.0', async () => {
    expect(await send(command, option)).toMatch(accepted);
    expect(await send(command, option, 'redis-7.0')).not.toMatch(accepted);
  });
});
