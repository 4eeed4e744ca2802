/** Set commands that return random members: SPOP and SRANDMEMBER. */

import type { ByteString } from '../../../base/bytes.ts';
import { NOT_POSITIVE, SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, type Reply, SetReply } from '../../../base/reply.ts';
import { boundedArg } from '../../core/command/argument.ts';
import { arg } from '../../core/command/command.ts';
import { deletionCommand } from '../../core/command/effect.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import {
  distinctRandomIndexes,
  randomIndex,
  randomIndexesWithRepeats,
  sampleCountArg,
} from '../../core/command/sample.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { lookUpSetForRead, lookUpSetForWrite, type SetValue } from '../../keyspace/value/set.ts';

const EMPTY_SET = new SetReply(EMPTY_ARRAY);

export const spop = command(
  {
    name: 'spop',
    summary: 'Removes random members from a set and returns them.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(1) without a count, otherwise O(N) where N is the count.',
    arity: -2,
    flags: 'write fast',
    acl: 'write set fast',
    keys: [keyAt(1, 'RW ACCESS DELETE')],
    tips: ['nondeterministic_output'],
    syntax: 'key [count +3.2.0]',
    reply: 'string? | string[] with count',
  },
  (ctx, argv) => {
    if (argv.length > 3) throw SYNTAX_ERROR;
    if (argv[2] !== undefined) return popSeveral(ctx, argv[1], argv[2]);
    const set = lookUpSetForWrite(ctx, argv[1]);
    return set === undefined ? null : popOne(ctx, argv[1], set);
  },
);

function popOne(ctx: Context, key: ByteString, set: SetValue): ByteString {
  const member = set.takeAt(randomIndex(set.size, () => ctx.world.random()));
  ctx.recordWrite('s', 'spop', key);
  ctx.propagateAs('SREM', key, member);
  if (set.size === 0) ctx.deleteEmptiedKey(key);
  return member;
}

function popSeveral(ctx: Context, key: ByteString, countText: ByteString): Reply {
  const count = boundedArg(countText, 0, Infinity, NOT_POSITIVE);
  const set = lookUpSetForWrite(ctx, key);
  if (set === undefined || count === 0) return EMPTY_SET;
  if (count >= set.size) return popAll(ctx, key, set);
  allocationMeter.reserveOrThrow(
    count * (ESTIMATED_BYTES.pushed + (ctx.server.effects.hasListeners ? ESTIMATED_BYTES.effect : 0)),
  );
  ctx.recordWrite('s', 'spop', key, count);
  const popped: ByteString[] = [];
  for (let i = 0; i < count; i++) {
    const member = set.takeAt(randomIndex(set.size, () => ctx.world.random()));
    popped.push(member);
  }
  for (const member of popped) ctx.propagateAs('SREM', key, member);
  return new SetReply(popped);
}

/** Pops every member. This is propagated as a deletion of the key. */
function popAll(ctx: Context, key: ByteString, set: SetValue): Reply {
  ctx.recordWrite('s', 'spop', key, set.size);
  ctx.deleteEmptiedKey(key);
  ctx.propagateAs(deletionCommand(ctx.config['lazyfree-lazy-server-del']), key);
  return new SetReply(set.members());
}

export const srandmember = command(
  {
    name: 'srandmember',
    summary: 'Returns random members of a set without removing them.',
    since: '1.0.0',
    group: 'set',
    complexity: 'O(1) without a count, otherwise O(N) where N is the absolute value of the count.',
    arity: -2,
    flags: 'readonly',
    acl: 'read set slow',
    keys: [keyAt(1, 'RO ACCESS')],
    tips: ['nondeterministic_output'],
    syntax: 'key [count +2.6.0]',
    reply: 'string? | string[] with count',
  },
  (ctx, argv) => {
    if (argv.length > 3) throw SYNTAX_ERROR;
    const random = () => ctx.world.random();
    if (argv.length === 2) {
      const set = lookUpSetForRead(ctx, argv[1]);
      return set === undefined ? null : set.memberAt(randomIndex(set.size, random));
    }
    const count = sampleCountArg(arg(argv, 2));
    const set = lookUpSetForRead(ctx, argv[1]);
    if (set === undefined || count === 0) return EMPTY_ARRAY;
    if (count >= set.size) return set.members().slice();
    const indexes =
      count < 0
        ? randomIndexesWithRepeats(set.size, -count, random)
        : distinctRandomIndexes(set.size, count, random);
    return indexes.map((index) => set.memberAt(index));
  },
);
