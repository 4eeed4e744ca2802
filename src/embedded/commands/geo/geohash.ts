/**
 * Geohashes encode positions as sorted set scores. The world is divided into a grid of 2^26 by 2^26 cells. A cell's
 * 52-bit score interleaves the bits of its column and row, longitude first. Members whose scores share a prefix are
 * therefore in the same larger cell.
 */

/** A position, in degrees. */
export interface Point {
  readonly longitude: number;
  readonly latitude: number;
}

/** A bounding box, in degrees. */
export interface Extent {
  readonly minLongitude: number;
  readonly maxLongitude: number;
  readonly minLatitude: number;
  readonly maxLatitude: number;
}

/** A cell of the grid that has 2^step columns and rows. */
export interface Cell {
  readonly column: number;
  readonly row: number;
  readonly step: number;
}

/** The `step` of the finest grid. */
export const MAX_GRID_STEP = 26;

/** The area that the Mercator projection covers, which excludes the poles. */
export const MERCATOR_EXTENT: Extent = {
  minLongitude: -180,
  maxLongitude: 180,
  minLatitude: -85.05112878,
  maxLatitude: 85.05112878,
};

/** The area that standard geohash strings cover, which includes the poles. */
const GLOBE_EXTENT: Extent = { ...MERCATOR_EXTENT, minLatitude: -90, maxLatitude: 90 };
const GEOHASH_ALPHABET = '0123456789bcdefghjkmnpqrstuvwxyz';

/**
 * Returns the cell containing a point. As in Redis, a point on the grid's far edge falls in a cell just outside the
 * grid.
 */
export function cellAt({ longitude, latitude }: Point, step: number, extent: Extent = MERCATOR_EXTENT): Cell {
  const { minLongitude, maxLongitude, minLatitude, maxLatitude } = extent;
  const cells = 1 << step;
  return {
    column: Math.floor(((longitude - minLongitude) / (maxLongitude - minLongitude)) * cells),
    row: Math.floor(((latitude - minLatitude) / (maxLatitude - minLatitude)) * cells),
    step,
  };
}

/** The area of a cell, in degrees. */
export function extentOf({ column, row, step }: Cell): Extent {
  const cells = 1 << step;
  const width = MERCATOR_EXTENT.maxLongitude - MERCATOR_EXTENT.minLongitude;
  const height = MERCATOR_EXTENT.maxLatitude - MERCATOR_EXTENT.minLatitude;
  return {
    minLongitude: MERCATOR_EXTENT.minLongitude + (column / cells) * width,
    maxLongitude: MERCATOR_EXTENT.minLongitude + ((column + 1) / cells) * width,
    minLatitude: MERCATOR_EXTENT.minLatitude + (row / cells) * height,
    maxLatitude: MERCATOR_EXTENT.minLatitude + ((row + 1) / cells) * height,
  };
}

/** Returns a cell's geohash bits, by interleaving its column and row. */
export function interleaveCell({ column, row }: Cell): number {
  return spreadBits(column) * 2 + spreadBits(row);
}

/** Returns the sorted set score that encodes a point. */
export function encodeScore(point: Point): number {
  return interleaveCell(cellAt(point, MAX_GRID_STEP));
}

/** Decodes a score to the centre of its cell. Any score can be decoded. */
export function decodeScore(score: number): Point {
  const { high, low } = toUint64Halves(score);
  const column = gatherEvenBits(high >>> 1) * 2 ** 16 + gatherEvenBits(low >>> 1);
  const row = gatherEvenBits(high) * 2 ** 16 + gatherEvenBits(low);
  return {
    longitude: cellCentre(column, MERCATOR_EXTENT.minLongitude, MERCATOR_EXTENT.maxLongitude),
    latitude: cellCentre(row, MERCATOR_EXTENT.minLatitude, MERCATOR_EXTENT.maxLatitude),
  };
}

/**
 * Returns the coordinate at the centre of a column or row in the finest grid, which spans `min` to `max`. The
 * arithmetic follows Redis's order of operations, so that rounding errors are identical.
 */
function cellCentre(index: number, min: number, max: number): number {
  const cells = 1 << MAX_GRID_STEP;
  const start = min + (index / cells) * (max - min);
  const end = min + ((index + 1) / cells) * (max - min);
  return clamp((start + end) / 2, min, max);
}

/** Returns the standard 11-character geohash. The last character is always 0, because a score only has 52 bits. */
export function geohashString(score: number): string {
  let bits = BigInt(interleaveCell(cellAt(decodeScore(score), MAX_GRID_STEP, GLOBE_EXTENT))) >> 2n;
  let text = '0';
  for (let i = 0; i < 10; i++) {
    text = GEOHASH_ALPHABET[Number(bits & 31n)]! + text;
    bits >>= 5n;
  }
  return text;
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(Math.max(value, min), max);
}

/** Inserts a 0 bit before each bit of `value`. `value` must have at most 27 bits for the result to be exact. */
function spreadBits(value: number): number {
  return spread16Bits(Math.floor(value / 2 ** 16)) * 2 ** 32 + (spread16Bits(value & 0xffff) >>> 0);
}

function spread16Bits(value: number): number {
  let bits = value;
  bits = (bits | (bits << 8)) & 0x00ff00ff;
  bits = (bits | (bits << 4)) & 0x0f0f0f0f;
  bits = (bits | (bits << 2)) & 0x33333333;
  return (bits | (bits << 1)) & 0x55555555;
}

/** Extracts the even-numbered bits of a 32-bit number, starting with the lowest. */
function gatherEvenBits(word: number): number {
  let bits = word & 0x55555555;
  bits = (bits | (bits >>> 1)) & 0x33333333;
  bits = (bits | (bits >>> 2)) & 0x0f0f0f0f;
  bits = (bits | (bits >>> 4)) & 0x00ff00ff;
  return (bits | (bits >>> 8)) & 0x0000ffff;
}

/** Casts a score to 64 bits as C does on x86-64, even if the score isn't a valid geohash. */
function toUint64Halves(score: number): { readonly high: number; readonly low: number } {
  if (score >= 0 && score <= Number.MAX_SAFE_INTEGER)
    return { high: Math.floor(score / 2 ** 32), low: Math.floor(score) >>> 0 };
  if (score >= 2 ** 64) return { high: 0, low: 0 };
  if (score < -(2 ** 63)) return { high: 2 ** 31, low: 0 };
  const bits = BigInt.asUintN(64, BigInt(Math.trunc(score)));
  return { high: Number(bits >> 32n), low: Number(bits & 0xffffffffn) };
}
