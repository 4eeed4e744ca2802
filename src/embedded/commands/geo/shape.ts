/** Circles, boxes and polygons on the globe: distances between points, and the cells of the grid that cover an area. */
import { type Cell, cellAt, type Extent, extentOf, MAX_GRID_STEP, type Point } from './geohash.ts';

/** The Earth's radius as used by Redis. */
const EARTH_RADIUS_M = 6372797.560856;
/** Half the width of the world in the Mercator projection, in metres. */
const MERCATOR_MAX_M = 20037726.37;

/** A search area around a centre. */
export type Shape =
  | { readonly kind: 'circle'; readonly center: Point; readonly radiusM: number }
  | { readonly kind: 'box'; readonly center: Point; readonly widthM: number; readonly heightM: number }
  | Polygon;

export interface Polygon {
  readonly kind: 'polygon';
  readonly center: Point;
  readonly vertices: readonly Point[];
  readonly bounds: Extent;
}

const toRadians = (degrees: number): number => degrees * (Math.PI / 180);
const toDegrees = (radians: number): number => radians / (Math.PI / 180);

/** Great-circle distance in metres, by the haversine formula. */
export function distanceM(a: Point, b: Point): number {
  const latitude = toRadians(a.latitude);
  const otherLatitude = toRadians(b.latitude);
  const u = Math.sin((otherLatitude - latitude) / 2);
  const v = Math.sin((toRadians(b.longitude) - toRadians(a.longitude)) / 2);
  return (
    2 * EARTH_RADIUS_M * Math.asin(Math.sqrt(u * u + Math.cos(latitude) * Math.cos(otherLatitude) * v * v))
  );
}

/** Returns the distance of a point from the centre, or undefined if the point is outside the area. */
export function distanceIfInsideM(shape: Shape, point: Point): number | undefined {
  const { center } = shape;
  if (isOutsideLatitudeRange(shape, point)) return undefined;
  if (shape.kind === 'box') {
    const across = distanceM(point, { longitude: center.longitude, latitude: point.latitude });
    const along = distanceM(point, { longitude: point.longitude, latitude: center.latitude });
    if (across > shape.widthM / 2 || along > shape.heightM / 2) return undefined;
  }
  if (shape.kind === 'polygon' && !isInsidePolygon(shape.vertices, point)) return undefined;
  const distance = distanceM(center, point);
  return shape.kind === 'circle' && distance > shape.radiusM ? undefined : distance;
}

/** A margin that exceeds any rounding error, applied both in metres and relative to the distance. */
const ROUNDING_TOLERANCE = 1e-6;

/**
 * Whether a point is too far north or south to be in the area, judging by latitude alone. This rules out half of the
 * candidates without any trigonometry.
 */
function isOutsideLatitudeRange(shape: Shape, { latitude }: Point): boolean {
  if (shape.kind === 'polygon') return false;
  const reachM = shape.kind === 'circle' ? shape.radiusM : shape.heightM / 2;
  const northM = toRadians(Math.abs(latitude - shape.center.latitude)) * EARTH_RADIUS_M;
  return northM > reachM * (1 + ROUNDING_TOLERANCE) + ROUNDING_TOLERANCE;
}

/** Builds a polygon. Its centre is the 3D centroid of the vertices, projected onto the globe. */
export function createPolygon(vertices: readonly Point[]): Polygon {
  let [x, y, z] = [0, 0, 0];
  for (const { longitude, latitude } of vertices) {
    const [across, up] = [toRadians(longitude), toRadians(latitude)];
    x += Math.cos(up) * Math.cos(across);
    y += Math.cos(up) * Math.sin(across);
    z += Math.sin(up);
  }
  const longitudes = vertices.map(({ longitude }) => longitude);
  const latitudes = vertices.map(({ latitude }) => latitude);
  return {
    kind: 'polygon',
    vertices,
    center: {
      longitude: toDegrees(Math.atan2(y, x)),
      latitude: toDegrees(Math.atan2(z, Math.sqrt(x * x + y * y))),
    },
    bounds: {
      minLongitude: Math.min(...longitudes),
      maxLongitude: Math.max(...longitudes),
      minLatitude: Math.min(...latitudes),
      maxLatitude: Math.max(...latitudes),
    },
  };
}

/** Ray casting: a point is inside if a line running east from it crosses the edges an odd number of times. */
function isInsidePolygon(vertices: readonly Point[], { longitude, latitude }: Point): boolean {
  let isOdd = false;
  let from = vertices.at(-1) as Point;
  for (const to of vertices) {
    if (from.latitude > latitude !== to.latitude > latitude) {
      const share = (latitude - to.latitude) / (from.latitude - to.latitude);
      if (longitude < (from.longitude - to.longitude) * share + to.longitude) isOdd = !isOdd;
    }
    from = to;
  }
  return isOdd;
}

/**
 * A cell and its neighbours, in the order in which Redis searches them. This determines the order of unsorted results.
 */
const NEIGHBOUR_OFFSETS: readonly (readonly [east: number, north: number])[] = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
];

/**
 * Returns the cells that cover an area: the cell containing its centre, and the neighbours that it extends into. On a
 * grid with fewer than three cells per side, some neighbours are duplicates and are skipped.
 */
export function coveringCells(shape: Shape): readonly Cell[] {
  const bounds = boundsOf(shape);
  const middle = middleCell(shape, bounds);
  const extent = extentOf(middle);
  const isFine = middle.step >= 2;
  const cells: Cell[] = [];
  for (const [east, north] of NEIGHBOUR_OFFSETS) {
    if (isFine && isNeighbourOutsideBounds(extent, bounds, east, north)) continue;
    const cell = neighbour(middle, east, north);
    const last = cells.length > 1 ? cells.at(-1) : undefined;
    if (last === undefined || last.column !== cell.column || last.row !== cell.row) cells.push(cell);
  }
  return cells;
}

/** Returns the cell containing the centre, in the finest grid where that cell and its neighbours cover the area. */
function middleCell(shape: Shape, bounds: Extent): Cell {
  const { center } = shape;
  const step = estimateGridStep(boundingRadiusM(shape), center.latitude);
  const cell = cellAt(center, step);
  const reach = {
    north: extentOf(neighbour(cell, 0, 1)).maxLatitude,
    south: extentOf(neighbour(cell, 0, -1)).minLatitude,
    east: extentOf(neighbour(cell, 1, 0)).maxLongitude,
    west: extentOf(neighbour(cell, -1, 0)).minLongitude,
  };
  const covers =
    reach.north >= bounds.maxLatitude &&
    reach.south <= bounds.minLatitude &&
    reach.east >= bounds.maxLongitude &&
    reach.west <= bounds.minLongitude;
  return covers || step === 1 ? cell : cellAt(center, step - 1);
}

/** How far the area extends from its centre. */
function boundingRadiusM(shape: Shape): number {
  if (shape.kind === 'circle') return shape.radiusM;
  if (shape.kind === 'box') return Math.hypot(shape.widthM / 2, shape.heightM / 2);
  const { minLongitude, maxLongitude, minLatitude, maxLatitude } = shape.bounds;
  const corners = [minLongitude, maxLongitude].flatMap((longitude) =>
    [minLatitude, maxLatitude].map((latitude) => distanceM(shape.center, { longitude, latitude })),
  );
  return Math.max(...corners);
}

function estimateGridStep(radiusM: number, latitude: number): number {
  if (radiusM === 0) return MAX_GRID_STEP;
  let step = -1;
  for (let reachM = radiusM; reachM < MERCATOR_MAX_M; reachM *= 2) step++;
  // Cells are narrower near the poles.
  if (Math.abs(latitude) > 66) step--;
  if (Math.abs(latitude) > 80) step--;
  return Math.min(Math.max(step, 1), MAX_GRID_STEP);
}

/** Returns a neighbouring cell, wrapping around at the edges of the grid. */
function neighbour({ column, row, step }: Cell, east: number, north: number): Cell {
  const cells = 1 << step;
  return { column: wrapAround(column, east, cells), row: wrapAround(row, north, cells), step };
}

/**
 * Returns the column or row that is `by` cells away from `from`, wrapping around at the edges of the grid. Longitude
 * 180 falls in a column just outside the grid, so nothing is wrapped if `by` is 0.
 */
function wrapAround(from: number, by: number, cells: number): number {
  return by === 0 ? from : (from + by + cells) % cells;
}

function isNeighbourOutsideBounds(cell: Extent, bounds: Extent, east: number, north: number): boolean {
  return (
    (north < 0 && cell.minLatitude < bounds.minLatitude) ||
    (north > 0 && cell.maxLatitude > bounds.maxLatitude) ||
    (east < 0 && cell.minLongitude < bounds.minLongitude) ||
    (east > 0 && cell.maxLongitude > bounds.maxLongitude)
  );
}

/** Returns an area's bounding box. Its width is computed along the edge that is closer to a pole. */
function boundsOf(shape: Shape): Extent {
  if (shape.kind === 'polygon') return shape.bounds;
  const { longitude, latitude } = shape.center;
  const heightM = shape.kind === 'circle' ? shape.radiusM : shape.heightM / 2;
  const widthM = shape.kind === 'circle' ? shape.radiusM : shape.widthM / 2;
  const north = toDegrees(heightM / EARTH_RADIUS_M);
  const edge = latitude < 0 ? latitude - north : latitude + north;
  const east = toDegrees(widthM / EARTH_RADIUS_M / Math.cos(toRadians(edge)));
  return {
    minLongitude: longitude - east,
    maxLongitude: longitude + east,
    minLatitude: latitude - north,
    maxLatitude: latitude + north,
  };
}
