/** Geo commands for individual members: GEOADD, GEOPOS, GEOHASH, GEODIST. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { formatFixed } from '../../../base/number/number.ts';
import { Double, NULL_ARRAY, type Reply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { keyAt } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command, type Handler } from '../../core/run/handler.ts';
import { lookUpZSetForRead, lookUpZSetForWrite, ZSetValue } from '../../keyspace/value/zset.ts';
import { MEMBER_ADDED, MEMBER_UNCHANGED } from '../../keyspace/value/zset-entry.ts';
import { pointArg, unitArg } from './argument.ts';
import { decodeScore, encodeScore, geohashString, type Point } from './geohash.ts';
import { distanceM } from './shape.ts';

const baseSpec = { group: 'geo' } as const satisfies Partial<CommandSpec>;
const readSpec = {
  ...baseSpec,
  since: '3.2.0',
  flags: 'readonly',
  acl: 'read geo slow',
  keys: [keyAt(1, 'RO ACCESS')],
} as const satisfies Partial<CommandSpec>;

/** Converts positions to scores and calls ZADD, which is also the command that is propagated. */
export const geoadd = command(
  {
    ...baseSpec,
    name: 'geoadd',
    summary: 'Adds members with geographic coordinates to a sorted set.',
    since: '3.2.0',
    complexity: 'O(log N) for each member given, where N is the size of the sorted set.',
    cost: 'skiplist-members',
    arity: -5,
    flags: 'write denyoom',
    acl: 'write geo slow',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax:
      'key [condition(NX|XX) +6.2.0] [change=CH +6.2.0] longitude_latitude_member(longitude latitude member) ...',
    reply: 'integer',
  },
  (ctx, argv) => {
    const first = firstPositionIndex(argv);
    if (first === 2 && argv.length === 5) return addOnePosition(ctx, argv);
    const zaddArgv = ['zadd', ...argv.slice(1, first)];
    for (let i = first; i < argv.length; i += 3) {
      const point = pointArg(arg(argv, i), arg(argv, i + 1));
      zaddArgv.push(bytes(String(encodeScore(point))), arg(argv, i + 2));
    }
    const zadd = ctx.server.commands.findIgnoringRenames('zadd')?.handler as Handler;
    const before = ctx.dirty;
    const reply = zadd(ctx, zaddArgv as unknown as Argv);
    if (ctx.dirty !== before) ctx.propagateArgv(zaddArgv);
    return reply;
  },
);

/** Fast path for one position without options. The score is only formatted as a string if it has to be propagated. */
function addOnePosition(ctx: Context, argv: Argv): Reply {
  const key = arg(argv, 1);
  const member = arg(argv, 4);
  const score = encodeScore(pointArg(arg(argv, 2), arg(argv, 3)));
  let zset = lookUpZSetForWrite(ctx, key);
  if (zset === undefined) ctx.db.put(key, (zset = new ZSetValue()));
  const did = zset.add(score, member, ctx.config);
  if (did === MEMBER_UNCHANGED) return 0;
  ctx.recordWrite('z', 'zadd', key);
  if (ctx.server.effects.hasListeners) ctx.propagateAs('zadd', key, String(score), member);
  return did === MEMBER_ADDED ? 1 : 0;
}

/**
 * Returns the index of the first argument after the options.
 * @throws ErrorReply if the remaining arguments aren't `longitude latitude member` triples, or if both NX and XX are
 * given
 */
function firstPositionIndex(argv: Argv): number {
  let first = 2;
  let isNew = false;
  let isKnown = false;
  for (; first < argv.length; first++) {
    if (isKeyword(argv[first], 'NX')) isNew = true;
    else if (isKeyword(argv[first], 'XX')) isKnown = true;
    else if (!isKeyword(argv[first], 'CH')) break;
  }
  if ((argv.length - first) % 3 !== 0 || (isNew && isKnown)) throw SYNTAX_ERROR;
  return first;
}

export const geopos = command(
  {
    ...readSpec,
    name: 'geopos',
    summary: 'Returns the longitude and latitude of members.',
    complexity: 'O(1) for each member requested.',
    arity: -2,
    syntax: 'key member!nothing ...',
  },
  (ctx, argv) => {
    const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
    return argv.slice(2).map((member) => {
      const score = entries?.scoreOf(member);
      return score === undefined ? NULL_ARRAY : pointReply(ctx, decodeScore(score));
    });
  },
);

export const geohash = command(
  {
    ...readSpec,
    name: 'geohash',
    summary: 'Returns the positions of members as geohash strings.',
    complexity: 'O(1) for each member requested.',
    arity: -2,
    syntax: 'key member!nothing ...',
    reply: 'string?[n]',
  },
  (ctx, argv) => {
    const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
    return argv.slice(2).map((member) => {
      const score = entries?.scoreOf(member);
      return score === undefined ? null : bytes(geohashString(score));
    });
  },
);

export const geodist = command(
  {
    ...readSpec,
    name: 'geodist',
    summary: 'Returns the distance between two members.',
    complexity: 'O(1)',
    arity: -4,
    syntax: 'key member1 member2 [unit(M|KM|FT|MI)]',
    reply: 'decimal?',
  },
  (ctx, argv) => {
    if (argv.length > 5) throw SYNTAX_ERROR;
    const unitM = argv.length === 5 ? unitArg(arg(argv, 4)) : 1;
    const entries = lookUpZSetForRead(ctx, argv[1])?.entries;
    const from = entries?.scoreOf(argv[2]);
    const to = entries?.scoreOf(argv[3]);
    if (from === undefined || to === undefined) return null;
    return formatDistance(distanceM(decodeScore(from), decodeScore(to)) / unitM);
  },
);

/** Builds the reply for a position: two numbers with 17 decimals, or in their shortest form for newer versions. */
export function pointReply({ compat }: Context, { longitude, latitude }: Point): Reply {
  if (compat.shortensPositions) return [new Double(longitude), new Double(latitude)];
  return [degreesReply(longitude), degreesReply(latitude)];
}

function degreesReply(degrees: number): Reply {
  const digits = formatFixed(degrees, 17).replace(/\.?0{1,17}$/, '');
  return new Double(degrees, bytes(digits === '-0' ? '0' : digits));
}

/** Formats a distance with four decimals. */
export function formatDistance(distance: number): ByteString {
  return bytes(formatFixed(distance, 4));
}
