/**
 * Compares engines that emulate a newer server with that server, where it differs from 7.0. Set COMPARE_WITH to compare
 * the scenarios of all other tests in the same way.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CompatServer } from '../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { canonicalizeReply } from '../../support/commands/canonical.ts';
import { EngineConnection, exact, type Step, splitRequests } from '../../support/commands/differential.ts';
import { isInstalled, type Oracle, RawConnection, requireOracle } from '../../support/redis/oracle.ts';

const script = (source: string): Step => exact('EVAL', source, 0);

const rows: readonly (readonly [title: string, ...requests: (string | Step)[]])[] = [
  [
    'version-specific behaviour of scripts',
    script("return redis.call('blpop', 'none', 0)"),
    script("return redis.call('xread', 'BLOCK', 0, 'STREAMS', 's', '$')"),
    script("return redis.call('nosuch')"),
    script("return redis.call('get')"),
    script("return redis.call('subscribe', 'a')"),
    script("return redis.call('config', 'nosuch')"),
    script('return redis.log(9, "x")'),
    script('return redis.log()'),
    script('return redis.set_repl()'),
    script('return redis.setresp()'),
    script("return redis.acl_check_cmd('nosuch')"),
    script('return {type(os.clock()), tostring(os.time)}'),
    script('return server'),
    script("error('x')"),
    script("error({err = 'X y'})"),
    script("local a = redis.call('time') for i = 1, 100000 do end return a[2] == redis.call('time')[2]"),
    script('#!nosuch\nreturn 1'),
    exact('FUNCTION', 'LOAD', '#!lua name=l\nredis.register_function()'),
    exact('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('a-b', function() end)"),
    exact('EVAL', '#!LUA\nreturn 1', 0),
    exact('PUBLISH', 'none', 'x'),
    exact('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() return x end)"),
    ...splitRequests('FCALL f 0 | FUNCTION DUMP | FUNCTION FLUSH | EVALSHA x 0'),
  ],
  [
    'users',
    ...splitRequests(`
      ACL LIST | ACL SETUSER u on nopass ~a* &c +@all -@dangerous +keys | ACL GETUSER u | ACL SETUSER u -@all +get +get|x +@read -get | ACL GETUSER u
      ACL SETUSER u (+get ~b) | ACL LIST | ACL SETUSER u ( ( (+get ~a) | ACL SETUSER u clearselectors +@all -del | ACL DRYRUN u get b | ACL DRYRUN u del a
      AUTH u x | GET b | DEL a | PUBLISH d x
    `),
    script("return redis.pcall('get', 'b')"),
    script("return redis.pcall('del', 'a')"),
    script("return redis.pcall('subscribe', 'a')"),
    ...splitRequests('AUTH default x | ACL DELUSER u | ACL LOAD'),
  ],
  [
    'per-database ACL permissions',
    ...splitRequests(`
      ACL SETUSER u on nopass ~* &* +@all db=3,1 | ACL GETUSER u | ACL LIST | ACL SETUSER u db=x | ACL SETUSER u db=-1 | ACL SETUSER u resetdbs | ACL GETUSER u
      ACL SETUSER u on nopass ~* &* +@all | ACL SETUSER u db=1 | AUTH u x | PING | GET a | DBSIZE | FLUSHALL | SELECT 2 | SELECT 1 | SET a 1 | MOVE a 0 | COPY a b DB 0 | COPY a b | SWAPDB 1 2
    `),
    script("return redis.pcall('select', 0)"),
    ...splitRequests('SELECT 0 | AUTH default x | ACL DRYRUN u move a 2 | ACL DELUSER u'),
  ],
  [
    'version-specific behaviour of streams',
    ...splitRequests(`
      XADD s 5-1 a 1 | XADD s 6-1 a 1 | XGROUP CREATE s g 0 ENTRIESREAD 0 | XREADGROUP GROUP g c STREAMS s > > | XREAD STREAMS s 0 1 | XREADGROUP GROUP g d COUNT 2 STREAMS s >
      XREADGROUP GROUP g e STREAMS s > | XCLAIM s g f 0 9-9 | XINFO GROUPS s | XDEL s 5-1 | XINFO GROUPS s | XADD s 6-18446744073709551615 a 1 | XADD s 6-* a 1 | XDEL s 6-1 | XSETID s 5-5
    `),
  ],
  [
    'version-specific behaviour of transactions',
    ...splitRequests(
      'MULTI | MULTI | EXEC | MULTI | WATCH a | EXEC | DISCARD | READONLY | COMMAND GETKEYS GET | COMMAND GETKEYSANDFLAGS SINTERSTORE d a',
    ),
  ],
  [
    'version-specific configuration parameters',
    ...splitRequests(
      'CONFIG GET hide-user-data-from-log | CONFIG GET dynamic-hz | CONFIG GET import-mode | CONFIG SET loglevel x | CONFIG SET maxmemory-samples 99',
    ),
  ],
];

/** The names of the server executables, and the compat options that emulate them. */
const SERVERS = [
  ['redis-server-8', { 8: 'redis-8.0' }],
  ['valkey-server', { 8: 'valkey-8.1', 9: 'valkey-9.1' }],
] as const satisfies readonly (readonly [string, Readonly<Record<number, CompatServer>>])[];

describe.each(SERVERS)('an engine with the compat option behaves like %s (needs it)', (server, compats) => {
  let oracle: Oracle | undefined;
  beforeAll(async () => {
    if (isInstalled(server)) oracle = await requireOracle([], { server });
  });
  afterAll(() => oracle?.stop());

  it.skipIf(!isInstalled(server)).each(rows)(
    'returns the same replies for: %s',
    async (_title, ...requests) => {
      const { port, version } = oracle as Oracle;
      const ours = new EngineConnection(new Engine({ compat: compatOf(compats, version) }));
      const theirs = await RawConnection.connect(port);
      await theirs.call('FLUSHALL');
      for (const request of requests) {
        const argv = typeof request === 'string' ? request.split(' ') : request.argv.map(String);
        expect(await ours.callAndAwaitReply(argv), argv.join(' ')).toBe(await theirs.call(...argv));
      }
      theirs.close();
    },
  );

  it.skipIf(!isInstalled(server))('COMMAND INFO matches for every command', async () => {
    const { port, version } = oracle as Oracle;
    const engine = new Engine({ compat: compatOf(compats, version) });
    const ours = new EngineConnection(engine);
    const theirs = await RawConnection.connect(port);
    // A container's entry includes its subcommands, and newer ones may be missing.
    const rowsOf = [...engine.core.commands.values()].flatMap((each) => each.subcommands ?? [each]);
    for (const { fullName, group } of rowsOf) {
      // JSON is a module, which these builds of the server lack.
      if (CHANGED_BY_PATCHES.has(fullName) || group === 'json') continue;
      const argv = ['COMMAND', 'INFO', fullName];
      // Modules use upper-case command names.
      const expected = canonicalizeReply(await theirs.call(...argv), 'deep').toLowerCase();
      expect(canonicalizeReply(ours.call(argv), 'deep').toLowerCase(), fullName).toBe(expected);
    }
    theirs.close();
  });
});

/** Debian's 8.0.2 changed the metadata of these commands, but 8.0.6 did not. */
const CHANGED_BY_PATCHES = new Set(['xread', 'xreadgroup', 'georadius', 'georadiusbymember']);

function compatOf(compats: Readonly<Record<number, CompatServer>>, version: string): CompatServer {
  return compats[Number(version.charAt(0))]!;
}
