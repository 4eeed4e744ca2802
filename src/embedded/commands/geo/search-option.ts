/** Reads the options of the geo searches, which may be in any order. */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply } from '../../../base/reply.ts';
import type { Differences } from '../../compat/difference.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import type { ZSetValue } from '../../keyspace/value/zset.ts';
import { boxArgs, pointArg, radiusArg, unitArg } from './argument.ts';
import { decodeScore, type Point } from './geohash.ts';
import { createPolygon, type Polygon, type Shape } from './shape.ts';

const MEMBER_NOT_FOUND = new ErrorReply('ERR could not decode requested zset member');
const COUNT_TOO_SMALL = new ErrorReply('ERR COUNT must be > 0');
const BAD_VERTEX_COUNT = new ErrorReply('ERR invalid number of vertices');
const ANY_WITHOUT_COUNT = new ErrorReply('ERR the ANY argument requires COUNT argument');

/** Describes which options a search command accepts. */
export interface SearchGrammar {
  /**
   * True if the search area is given by options (GEOSEARCH, GEOSEARCHSTORE), false if by positional arguments
   * (GEORADIUS).
   */
  readonly hasShapeOptions: boolean;
  /**
   * How the command specifies the key in which results are stored:
   * - `key`: the options STORE and STOREDIST are each followed by the key.
   * - `flag`: the key is a positional argument, and STOREDIST is a flag.
   * - `none`: the command can't store results.
   */
  readonly storeSyntax: 'key' | 'flag' | 'none';
  /** Whether BYPOLYGON is supported. */
  readonly supportsPolygons?: boolean;
}

/** The parts of the search area that have been parsed so far. */
interface PartialShape {
  center?: Point;
  /** Whether the centre was given with FROMMEMBER. `center` may still be unset if the key doesn't exist. */
  isFromMember?: boolean;
  size?:
    | { readonly kind: 'circle'; readonly radius: number }
    | { readonly kind: 'box'; readonly width: number; readonly height: number }
    | Polygon;
  metresPerUnit: number;
}

/** The arguments of a search. */
export class SearchRequest {
  readonly compat: Differences;
  readonly partialShape: PartialShape = { metresPerUnit: 1 };
  withDistance = false;
  withHash = false;
  withPoint = false;
  order: 'asc' | 'desc' | undefined;
  acceptsAnyMatches = false;
  /** The COUNT option, or 0 if it wasn't given. */
  count = 0;
  storeKey: ByteString | undefined;
  storesDistance = false;

  /** The area to search. Only valid if the key exists. */
  get shape(): Shape {
    const { center, size, metresPerUnit } = this.partialShape;
    if (size?.kind === 'polygon') return size;
    const middle = center as Point;
    if (size?.kind === 'box')
      return {
        kind: 'box',
        center: middle,
        widthM: size.width * metresPerUnit,
        heightM: size.height * metresPerUnit,
      };
    return { kind: 'circle', center: middle, radiusM: (size?.radius ?? 0) * metresPerUnit };
  }

  constructor(compat: Differences) {
    this.compat = compat;
  }
}

/** Parses the arguments `radius unit` at an index. */
export function readRadius(request: SearchRequest, argv: Argv, at: number): void {
  request.partialShape.size = { kind: 'circle', radius: radiusArg(arg(argv, at)) };
  request.partialShape.metresPerUnit = unitArg(arg(argv, at + 1));
}

/** Returns a member's position. @throws ErrorReply if the member doesn't exist */
export function memberPoint({ compat }: SearchRequest, zset: ZSetValue, member: ByteString): Point {
  const score = zset.entries.scoreOf(member);
  if (score === undefined)
    throw compat.namesMissingMember
      ? new ErrorReply(`ERR member ${member} does not exist`)
      : MEMBER_NOT_FOUND;
  return decodeScore(score);
}

/** Parses all options, starting at index `from`. @throws ErrorReply */
export function readOptions(
  request: SearchRequest,
  argv: Argv,
  from: number,
  { form, zset }: { readonly form: SearchGrammar; readonly zset: ZSetValue | undefined },
): void {
  for (let at = from; at < argv.length;) {
    const length =
      readFlag(request, argv[at]) ??
      readCountOption(request, argv, at) ??
      readStoreOption(request, argv, at, form) ??
      (form.hasShapeOptions
        ? (readCenter(request, argv, at, zset) ??
          readShapeSize(request, argv, at) ??
          (form.supportsPolygons ? readPolygon(request, argv, at) : undefined))
        : undefined);
    if (length === undefined) throw SYNTAX_ERROR;
    at += length;
  }
}

function readFlag(request: SearchRequest, argument: ByteString | undefined): number | undefined {
  if (isKeyword(argument, 'WITHDIST')) request.withDistance = true;
  else if (isKeyword(argument, 'WITHHASH')) request.withHash = true;
  else if (isKeyword(argument, 'WITHCOORD')) request.withPoint = true;
  else if (isKeyword(argument, 'ANY')) request.acceptsAnyMatches = true;
  else if (isKeyword(argument, 'ASC')) request.order = 'asc';
  else if (isKeyword(argument, 'DESC')) request.order = 'desc';
  else return undefined;
  return 1;
}

function readCountOption(request: SearchRequest, argv: Argv, at: number): number | undefined {
  if (!isKeyword(argv[at], 'COUNT') || at + 1 >= argv.length) return undefined;
  request.count = integerArg(arg(argv, at + 1));
  if (request.count <= 0) throw COUNT_TOO_SMALL;
  return 2;
}

function readStoreOption(
  request: SearchRequest,
  argv: Argv,
  at: number,
  grammar: SearchGrammar,
): number | undefined {
  const isDistance = isKeyword(argv[at], 'STOREDIST');
  if (grammar.storeSyntax === 'flag' && isDistance) {
    request.storesDistance = true;
    return 1;
  }
  if (grammar.storeSyntax !== 'key' || at + 1 >= argv.length || !(isDistance || isKeyword(argv[at], 'STORE')))
    return undefined;
  request.storeKey = arg(argv, at + 1);
  request.storesDistance = isDistance;
  return 2;
}

function readCenter(
  request: SearchRequest,
  argv: Argv,
  at: number,
  zset: ZSetValue | undefined,
): number | undefined {
  const { partialShape } = request;
  const left = argv.length - at - 1;
  if (partialShape.size?.kind === 'polygon') return undefined;
  if (
    isKeyword(argv[at], 'FROMMEMBER') &&
    left >= 1 &&
    (partialShape.center === undefined || partialShape.isFromMember)
  ) {
    if (zset !== undefined) partialShape.center = memberPoint(request, zset, arg(argv, at + 1));
    partialShape.isFromMember = true;
    return 2;
  }
  if (isKeyword(argv[at], 'FROMLONLAT') && left >= 2 && !partialShape.isFromMember) {
    partialShape.center = pointArg(arg(argv, at + 1), arg(argv, at + 2));
    return 3;
  }
  return undefined;
}

function readShapeSize(request: SearchRequest, argv: Argv, at: number): number | undefined {
  const { partialShape } = request;
  const left = argv.length - at - 1;
  if (isKeyword(argv[at], 'BYRADIUS') && left >= 2 && (partialShape.size?.kind ?? 'circle') === 'circle') {
    readRadius(request, argv, at + 1);
    return 3;
  }
  if (isKeyword(argv[at], 'BYBOX') && left >= 3 && (partialShape.size?.kind ?? 'box') === 'box') {
    partialShape.size = { kind: 'box', ...boxArgs(arg(argv, at + 1), arg(argv, at + 2)) };
    partialShape.metresPerUnit = unitArg(arg(argv, at + 3));
    return 4;
  }
  return undefined;
}

/** Parses BYPOLYGON. A polygon defines its own centre, so it can't be combined with FROMMEMBER or FROMLONLAT. */
function readPolygon({ partialShape }: SearchRequest, argv: Argv, at: number): number | undefined {
  const hasOther = partialShape.size !== undefined && partialShape.size.kind !== 'polygon';
  const hasCenter =
    partialShape.size === undefined && (partialShape.center !== undefined || partialShape.isFromMember);
  if (!isKeyword(argv[at], 'BYPOLYGON') || at + 1 >= argv.length || hasOther || hasCenter) return undefined;
  const count = integerArg(arg(argv, at + 1), BAD_VERTEX_COUNT);
  const end = at + 2 + 2 * count;
  if (count < 3 || end > argv.length)
    throw new ErrorReply(`ERR ${argv[0]} BYPOLYGON must have at least 3 vertices`);
  const vertices: Point[] = [];
  for (let i = at + 2; i < end; i += 2) vertices.push(pointArg(arg(argv, i), arg(argv, i + 1)));
  partialShape.size = createPolygon(vertices);
  partialShape.center = partialShape.size.center;
  return end - at;
}

/**
 * Validates the combination of options after parsing.
 * @throws ErrorReply if they conflict
 */
export function checkRequest(request: SearchRequest, argv: Argv, grammar: SearchGrammar): void {
  const { partialShape, withDistance, withHash, withPoint } = request;
  if (request.storeKey !== undefined && (withDistance || withHash || withPoint)) {
    const what = grammar.storeSyntax === 'flag' ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
    throw new ErrorReply(`ERR ${what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }
  if (grammar.hasShapeOptions && partialShape.center === undefined && !partialShape.isFromMember)
    throw new ErrorReply(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${argv[0]}`);
  if (grammar.hasShapeOptions && partialShape.size === undefined)
    throw new ErrorReply(
      `ERR exactly one of ${request.compat.namesPolygons ? 'BYRADIUS, BYBOX and BYPOLYGON' : 'BYRADIUS and BYBOX'} can be specified for ${argv[0]}`,
    );
  if (request.acceptsAnyMatches && request.count === 0) throw ANY_WITHOUT_COUNT;
}
