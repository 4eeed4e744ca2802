/** Save points: `save 3600 1` takes a snapshot once 3600 seconds have passed and at least one change was made. */

/** Redis's default value for `save`. */
export const DEFAULT_SAVE = '3600 1 300 100 60 10000';

export interface SavePoint {
  readonly seconds: number;
  readonly changes: number;
}

/** Parses pairs of seconds and changes. An empty string means no save points. Returns undefined for invalid input. */
export function parseSavePoints(text: string): readonly SavePoint[] | undefined {
  const args = text.split(' ').filter((arg) => arg !== '');
  if (args.length % 2 !== 0) return undefined;
  const points: SavePoint[] = [];
  for (let i = 0; i < args.length; i += 2) {
    const [seconds, changes] = [Number(args[i]), Number(args[i + 1])];
    if (!Number.isInteger(seconds) || !Number.isInteger(changes) || seconds < 1 || changes < 0)
      return undefined;
    points.push({ seconds, changes });
  }
  return points;
}

/** Returns the Unix time in ms at which the next snapshot is due, or undefined if no save point has enough changes. */
export function nextSaveDueMs(
  points: readonly SavePoint[],
  since: { readonly lastSaveMs: number; readonly unsavedChanges: number },
): number | undefined {
  let firstMs: number | undefined;
  for (const { seconds, changes } of points) {
    if (since.unsavedChanges < changes || since.unsavedChanges === 0) continue;
    const atMs = since.lastSaveMs + seconds * 1000 + 1;
    if (firstMs === undefined || atMs < firstMs) firstMs = atMs;
  }
  return firstMs;
}
