/**
 * Draws LATENCY GRAPH: one column per sample, four rows high, with each sample's age written vertically below it. The
 * output is identical to Redis's, so that it looks familiar.
 */
import type { LatencySample, LatencySeries } from '../../core/observe/latency-events.ts';

const COLUMNS = 80;
const ROWS = 4;
/** The characters for the top of a column. Each row can show three heights. */
const BAR_TOP_CHARACTERS = '_o#';
const HEIGHT_LEVEL_COUNT = ROWS * BAR_TOP_CHARACTERS.length;

/** The units for a sample's age, from longest to shortest, with their lengths in seconds. */
const AGE_UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
  ['s', 1],
] as const;

export function drawLatencyGraph(
  event: string,
  { samples, maxMs }: Pick<LatencySeries, 'samples' | 'maxMs'>,
  nowSeconds: number,
): string {
  const latencies = samples.map(({ durationMs }) => durationMs);
  const low = Math.min(...latencies);
  const high = Math.max(...latencies);
  const parts: string[] = [];
  for (let at = 0; at < samples.length; at += COLUMNS) {
    const part = samples.slice(at, at + COLUMNS);
    parts.push(
      [...drawBars(part, low, high), ' '.repeat(part.length), ...drawAgeLabels(part, nowSeconds), ''].join(
        '\n',
      ),
    );
  }
  const title = `${event} - high ${high} ms, low ${low} ms (all time high ${maxMs} ms)`;
  return `${title}\n${'-'.repeat(COLUMNS)}\n${parts.join('\n')}`;
}

function drawBars(samples: readonly LatencySample[], low: number, high: number): readonly string[] {
  const range = Math.max(1, high - low);
  const heights = samples.map(({ durationMs }) =>
    Math.min(HEIGHT_LEVEL_COUNT - 1, Math.floor(((durationMs - low) * HEIGHT_LEVEL_COUNT) / range)),
  );
  return Array.from({ length: ROWS }, (_, row) => {
    const floor = (ROWS - row - 1) * BAR_TOP_CHARACTERS.length;
    return heights
      .map((height) => (height < floor ? ' ' : (BAR_TOP_CHARACTERS[height - floor] ?? '|')))
      .join('');
  });
}

function drawAgeLabels(samples: readonly LatencySample[], nowSeconds: number): readonly string[] {
  const ages = samples.map(({ atSeconds }) => formatAge(nowSeconds - atSeconds));
  const length = Math.max(...ages.map((age) => age.length));
  return Array.from({ length }, (_, row) => ages.map((age) => age[row] ?? ' ').join(''));
}

function formatAge(seconds: number): string {
  const [letter, length] = AGE_UNITS.find(([, each]) => seconds >= each) ?? ['s', 1];
  return `${Math.floor(seconds / length)}${letter}`;
}
