/** Geo commands that search an area: GEOSEARCH, GEOSEARCHSTORE and the older GEORADIUS family. */

import type { ByteString } from '../../../base/bytes.ts';
import { allocationMeter, ESTIMATED_BYTES } from '../../../base/memory/allocation-meter.ts';
import { EMPTY_ARRAY, type Reply } from '../../../base/reply.ts';
import { type Argv, arg, type Command, type CommandSpec } from '../../core/command/command.ts';
import { type KeySpec, keyAt, keysAfterKeyword } from '../../core/command/key-spec.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { fitsListpack, lookUpZSetForRead, ZSetValue } from '../../keyspace/value/zset.ts';
import { pointArg } from './argument.ts';
import { decodeScore, interleaveCell, type Point } from './geohash.ts';
import { formatDistance, pointReply } from './member.ts';
import {
  checkRequest,
  memberPoint,
  readOptions,
  readRadius,
  type SearchGrammar,
  SearchRequest,
} from './search-option.ts';
import { coveringCells, distanceIfInsideM, type Shape } from './shape.ts';

/** A member inside the area. */
interface GeoMatch {
  readonly member: ByteString;
  readonly score: number;
  readonly point: Point;
  readonly distanceM: number;
}

const baseSpec = { group: 'geo', cost: 'area-search' } as const satisfies Partial<CommandSpec>;
const COMPLEXITY =
  'O(N + log M) where N is the number of members in the cells around the shape and M the size of the sorted set.';
const WITH_OPTIONS_SYNTAX = '[WITHCOORD] [WITHDIST] [WITHHASH]';
const ORDER_AND_COUNT_SYNTAX = '[order(ASC|DESC)] [count(COUNT count [ANY])]';
const SHAPE_SYNTAX =
  'from(FROMMEMBER member|FROMLONLAT longitude_latitude(longitude latitude)) by(circle(BYRADIUS radius unit(M|KM|FT|MI))|box(BYBOX width height unit(M|KM|FT|MI))|polygon(BYPOLYGON num-vertices<integer> vertices(longitude latitude) ...) valkey+9.0.0)';

export const geosearch = command(
  {
    ...baseSpec,
    name: 'geosearch',
    summary: 'Returns the members within a circle or a box.',
    since: '6.2.0',
    complexity: COMPLEXITY,
    arity: -7,
    flags: 'readonly',
    acl: 'read geo slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: `key ${SHAPE_SYNTAX} ${ORDER_AND_COUNT_SYNTAX} ${WITH_OPTIONS_SYNTAX}`,
    history: ['7.0.0 Units can be upper case.'],
  },
  (ctx, argv) => runGeosearch(ctx, argv, 1, undefined),
);

export const geosearchstore = command(
  {
    ...baseSpec,
    name: 'geosearchstore',
    summary: 'Finds the members within a circle or a box, and stores them at a key.',
    since: '6.2.0',
    complexity: COMPLEXITY,
    arity: -8,
    flags: 'write denyoom',
    acl: 'write geo slow',
    keys: [keyAt(1, 'OW UPDATE'), keyAt(2, 'RO ACCESS')],
    syntax: `destination source@1 ${SHAPE_SYNTAX} ${ORDER_AND_COUNT_SYNTAX} [STOREDIST]`,
    reply: 'integer',
    history: ['7.0.0 Units can be upper case.'],
  },
  (ctx, argv) => runGeosearch(ctx, argv, 2, argv[1]),
);

function runGeosearch(ctx: Context, argv: Argv, source: number, target: ByteString | undefined): Reply {
  const grammar: SearchGrammar = {
    hasShapeOptions: true,
    storeSyntax: target === undefined ? 'none' : 'flag',
    supportsPolygons: ctx.compat.searchesPolygons,
  };
  const zset = lookUpZSetForRead(ctx, arg(argv, source));
  const request = new SearchRequest(ctx.compat);
  request.storeKey = target;
  readOptions(request, argv, source + 1, { form: grammar, zset });
  checkRequest(request, argv, grammar);
  return replyOrStore(ctx, zset, request, 'geosearchstore');
}

/**
 * Creates one of the deprecated GEORADIUS commands, which search around a position or a member. `instead` names its
 * replacement.
 */
function radiusCommand(around: 'place' | 'member', isReadonly: boolean, instead: string): Command {
  const name = `georadius${around === 'member' ? 'bymember' : ''}${isReadonly ? '_ro' : ''}`;
  const radiusAt = around === 'member' ? 3 : 4;
  const options = radiusAt + 2;
  const grammar: SearchGrammar = { hasShapeOptions: false, storeSyntax: isReadonly ? 'none' : 'key' };
  return command(
    {
      ...baseSpec,
      name,
      summary: `Returns the members within a radius of a ${around === 'member' ? 'member' : 'position'}. Use GEOSEARCH instead.`,
      since: isReadonly ? '3.2.10' : '3.2.0',
      complexity: COMPLEXITY,
      arity: -options,
      flags: isReadonly ? 'readonly' : 'write denyoom movablekeys',
      acl: `${isReadonly ? 'read' : 'write'} geo slow`,
      keys: [keyAt(1, 'RO ACCESS'), ...(isReadonly ? [] : storeKeySpecs(options))],
      syntax: `key ${around === 'member' ? 'member' : 'longitude latitude'} radius unit(M|KM|FT|MI) ${WITH_OPTIONS_SYNTAX} [count(COUNT count [ANY${
        around === 'member' ? '' : ' +6.2.0'
      }])] [order(ASC|DESC)]${isReadonly ? '' : ' [STORE key@1] [STOREDIST key@2]'}`,
      history: isReadonly ? [] : ['7.0.0 Units can be upper case.'],
      deprecated: ['6.2.0', instead],
    },
    (ctx, argv) => {
      const zset = lookUpZSetForRead(ctx, arg(argv, 1));
      const request = new SearchRequest(ctx.compat);
      if (around === 'place') request.partialShape.center = pointArg(arg(argv, 2), arg(argv, 3));
      else if (zset !== undefined) request.partialShape.center = memberPoint(request, zset, arg(argv, 2));
      // If the key doesn't exist, Redis doesn't validate the radius of GEORADIUSBYMEMBER.
      if (around === 'place' || zset !== undefined) readRadius(request, argv, radiusAt);
      readOptions(request, argv, options, { form: grammar, zset });
      checkRequest(request, argv, grammar);
      return replyOrStore(ctx, zset, request, 'georadiusstore');
    },
  );
}

function storeKeySpecs(from: number): readonly KeySpec[] {
  return ['STORE', 'STOREDIST'].map((keyword) =>
    keysAfterKeyword(keyword, from, { lastKey: 0, step: 1, limit: 0 }, 'OW UPDATE'),
  );
}

export const georadius = radiusCommand('place', false, '`GEOSEARCH` and `GEOSEARCHSTORE` with `BYRADIUS`');
export const georadiusRo = radiusCommand('place', true, '`GEOSEARCH` with `BYRADIUS`');
export const georadiusbymember = radiusCommand(
  'member',
  false,
  '`GEOSEARCH` and `GEOSEARCHSTORE` with `FROMMEMBER` and `BYRADIUS`',
);
export const georadiusbymemberRo = radiusCommand(
  'member',
  true,
  '`GEOSEARCH` with `FROMMEMBER` and `BYRADIUS`',
);

function replyOrStore(
  ctx: Context,
  zset: ZSetValue | undefined,
  request: SearchRequest,
  event: string,
): Reply {
  const found = zset === undefined ? [] : search(zset, request);
  if (request.storeKey !== undefined) return storeMatches(ctx, request.storeKey, found, request, event);
  return found.length === 0 ? EMPTY_ARRAY : found.map((each) => matchReply(ctx, each, request));
}

/** Returns the members inside the search area, in the requested order. */
function search(zset: ZSetValue, request: SearchRequest): readonly GeoMatch[] {
  const { count, acceptsAnyMatches } = request;
  // COUNT without ANY asks for the nearest members, so they must be sorted.
  const order = request.order ?? (count > 0 && !acceptsAnyMatches ? 'asc' : undefined);
  const found = membersWithin(zset, request.shape, acceptsAnyMatches ? count : Number.POSITIVE_INFINITY);
  if (order !== undefined) {
    const sign = order === 'asc' ? 1 : -1;
    found.sort((a, b) => sign * (a.distanceM - b.distanceM));
  }
  return count > 0 ? found.slice(0, count) : found;
}

function membersWithin(zset: ZSetValue, shape: Shape, limit: number): GeoMatch[] {
  const found: GeoMatch[] = [];
  const visit = (score: number, member: ByteString): void => {
    if (found.length >= limit) return;
    const point = decodeScore(score);
    const distanceM = distanceIfInsideM(shape, point);
    if (distanceM === undefined) return;
    allocationMeter.reserveOrThrow(ESTIMATED_BYTES.pushed + 3 * ESTIMATED_BYTES.object);
    found.push({ member, score, point, distanceM });
  };
  for (const cell of coveringCells(shape)) {
    const width = 2 ** (52 - 2 * cell.step);
    const min = interleaveCell(cell) * width;
    const ranks = zset.ranksInScoreRange({ min, max: min + width, minExclusive: false, maxExclusive: true });
    zset.entries.range(ranks.start, ranks.stop, visit);
    if (found.length >= limit) break;
  }
  return found;
}

function matchReply(
  ctx: Context,
  { member, distanceM, score, point }: GeoMatch,
  request: SearchRequest,
): Reply {
  const { withDistance, withHash, withPoint, partialShape } = request;
  if (!withDistance && !withHash && !withPoint) return member;
  allocationMeter.reserveOrThrow(4 * ESTIMATED_BYTES.tuple + 5 * ESTIMATED_BYTES.object);
  const reply: Reply[] = [member];
  if (withDistance) reply.push(formatDistance(distanceM / partialShape.metresPerUnit));
  if (withHash) reply.push(Math.trunc(score));
  if (withPoint) reply.push(pointReply(ctx, point));
  return reply;
}

function storeMatches(
  ctx: Context,
  key: ByteString,
  found: readonly GeoMatch[],
  { storesDistance, partialShape }: SearchRequest,
  event: string,
): Reply {
  if (found.length === 0) {
    if (ctx.db.delete(key)) ctx.recordWrite('g', 'del', key);
    return 0;
  }
  allocationMeter.reserveOrThrow(found.length * ESTIMATED_BYTES.member);
  const stored = new ZSetValue();
  // Choose the encoding before adding members. If the set started as a listpack and was converted later, a score of -0
  // would already have become 0.
  const members = found.map(({ member }) => member);
  if (!fitsListpack(members, ctx.config)) stored.convertToTree();
  for (const { member, score, distanceM } of found)
    stored.add(storesDistance ? distanceM / partialShape.metresPerUnit : score, member, ctx.config);
  ctx.db.replace(key, stored);
  ctx.recordWrite('z', event, key, found.length);
  return found.length;
}
