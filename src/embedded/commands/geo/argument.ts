/** Reads the arguments of the geo commands: points, units, distances. */
import type { ByteString } from '../../../base/bytes.ts';
import { formatFixed } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { floatArg, isKeyword } from '../../core/command/argument.ts';
import { MERCATOR_EXTENT, type Point } from './geohash.ts';

const INVALID_UNIT = new ErrorReply('ERR unsupported unit provided. please use M, KM, FT, MI');
const INVALID_RADIUS = new ErrorReply('ERR need numeric radius');
const NEGATIVE_RADIUS = new ErrorReply('ERR radius cannot be negative');
const INVALID_WIDTH = new ErrorReply('ERR need numeric width');
const INVALID_HEIGHT = new ErrorReply('ERR need numeric height');
const NEGATIVE_BOX = new ErrorReply('ERR height or width cannot be negative');

const METRES_PER_UNIT: readonly (readonly [unit: string, metres: number])[] = [
  ['M', 1],
  ['KM', 1000],
  ['FT', 0.3048],
  ['MI', 1609.34],
];

/** Parses a longitude and latitude. @throws ErrorReply if the point is outside the range that geohashes cover */
export function pointArg(longitudeText: ByteString, latitudeText: ByteString): Point {
  const longitude = floatArg(longitudeText);
  const latitude = floatArg(latitudeText);
  if (
    longitude < MERCATOR_EXTENT.minLongitude ||
    longitude > MERCATOR_EXTENT.maxLongitude ||
    latitude < MERCATOR_EXTENT.minLatitude ||
    latitude > MERCATOR_EXTENT.maxLatitude
  )
    throw new ErrorReply(
      `ERR invalid longitude,latitude pair ${formatSixDecimals(longitude)},${formatSixDecimals(latitude)}`,
    );
  return { longitude, latitude };
}

function formatSixDecimals(value: number): string {
  if (Number.isFinite(value)) return formatFixed(value, 6);
  return value > 0 ? 'inf' : '-inf';
}

/** Parses a distance unit, and returns its length in metres. */
export function unitArg(text: ByteString): number {
  for (const [unit, metres] of METRES_PER_UNIT) if (isKeyword(text, unit)) return metres;
  throw INVALID_UNIT;
}

/** Parses a radius, without converting its unit. */
export function radiusArg(text: ByteString): number {
  const radius = floatArg(text, INVALID_RADIUS);
  if (radius < 0) throw NEGATIVE_RADIUS;
  return radius;
}

/** Parses the width and height of a box, without converting their unit. */
export function boxArgs(widthText: ByteString, heightText: ByteString): { width: number; height: number } {
  const width = floatArg(widthText, INVALID_WIDTH);
  const height = floatArg(heightText, INVALID_HEIGHT);
  if (width < 0 || height < 0) throw NEGATIVE_BOX;
  return { width, height };
}
