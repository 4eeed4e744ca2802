/** OBJECT: reports a value's encoding, reference count, idle time and access frequency. */

import { bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { Argv, Command, CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command, containerCommand } from '../../core/run/handler.ts';
import { helpCommand } from '../../core/run/help.ts';
import { decodeIdleAndFrequency } from '../../keyspace/usage/idle-and-frequency.ts';
import { encodingOf } from '../../keyspace/value/encoding.ts';
import { integerOf, isString } from '../../keyspace/value/string.ts';
import type { Value } from '../../keyspace/value/value.ts';

const FREQUENCY_NOT_TRACKED = new ErrorReply(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

const IDLE_TIME_NOT_TRACKED = new ErrorReply(
  'ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

/**
 * Redis shares one object between all keys that hold the same integer, if it is below this limit. OBJECT REFCOUNT
 * returns SHARED_REFCOUNT for those keys.
 */
const SHARED_INTEGER_COUNT = 10_000;
const SHARED_REFCOUNT = 2 ** 31 - 1;

const baseSpec = {
  group: 'generic',
  since: '2.2.3',
  complexity: 'O(1)',
} as const satisfies Partial<CommandSpec>;

const encoding = objectCommand('encoding', 'Returns the internal encoding of a value.', (ctx, argv, value) =>
  bytes(encodingOf(value, ctx.server, { key: argv[2], hasTtl: ctx.db.expiryOf(argv[2]) !== undefined })),
);

const idletime = objectCommand(
  'idletime',
  'Returns the number of seconds since a key was last accessed.',
  (ctx, argv) => {
    const { idleSeconds } = decodeIdleAndFrequency(ctx.keyspace, ctx.db.accessStampOf(argv[2]) ?? 0);
    if (idleSeconds === undefined) throw IDLE_TIME_NOT_TRACKED;
    return idleSeconds;
  },
);

const refcount = objectCommand(
  'refcount',
  'Returns the reference count of a value.',
  ({ compat }, _argv, value) => (isSharedInteger(value) && !compat.sharesNoIntegers ? SHARED_REFCOUNT : 1),
);

const freq = objectCommand(
  'freq',
  'Returns the access frequency of a key. Requires an LFU policy.',
  (ctx, argv) => {
    const { frequency } = decodeIdleAndFrequency(ctx.keyspace, ctx.db.accessStampOf(argv[2]) ?? 0);
    if (frequency === undefined) throw FREQUENCY_NOT_TRACKED;
    return frequency;
  },
);

type ValueInspector = (ctx: Context, argv: Argv<3>, value: Value) => Reply;

/** Creates a subcommand that inspects the value at a key, and returns null if the key doesn't exist. */
function objectCommand(name: string, summary: string, inspect: ValueInspector): Command {
  const spec = {
    ...baseSpec,
    name,
    summary,
    since: name === 'freq' ? '4.0.0' : baseSpec.since,
    arity: 3,
    flags: 'readonly',
    acl: 'keyspace read slow',
    keys: [keyAt(2, 'RO')],
    tips: ['nondeterministic_output'],
    syntax: 'key',
    reply: name === 'encoding' ? 'string?' : 'integer?',
  } as const;
  return command(spec, (ctx, argv) => {
    const value = peekValue(ctx, argv);
    return value === undefined ? null : inspect(ctx, argv, value);
  });
}

/** Looks up the key. This counts as a hit or a miss, but sends no keymiss event and does not reset the idle time. */
function peekValue(ctx: Context, argv: Argv<-3>): Value | undefined {
  const value = ctx.db.peek(argv[2]);
  if (value === undefined) ctx.keyspace.hits.missed++;
  else ctx.keyspace.hits.found++;
  return value;
}

function isSharedInteger(value: Value): boolean {
  if (!isString(value) || typeof value === 'object') return false;
  const integer = integerOf(value);
  return integer !== undefined && integer >= 0 && integer < SHARED_INTEGER_COUNT;
}

const help = helpCommand('OBJECT', { group: 'generic', acl: 'keyspace slow', since: '6.2.0' }, [
  'ENCODING <key>',
  '    Show the encoding of the value.',
  'FREQ <key>',
  '    Return the access frequency of the key. Requires an LFU policy.',
  'IDLETIME <key>',
  '    Return the number of seconds since the key was last accessed.',
  'REFCOUNT <key>',
  '    Return the reference count of the value.',
]);

export const object = containerCommand({
  ...baseSpec,
  name: 'object',
  summary: 'Returns details about the value of a key.',
  complexity: 'Depends on the subcommand',
  arity: -2,
  flags: '',
  acl: 'slow',
  syntax: '',
  subcommands: [encoding, freq, idletime, refcount, help],
});
