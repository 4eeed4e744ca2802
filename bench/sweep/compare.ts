/** Turns alternating measurements of tidelock and a peer into a row of the sweep. */
import { median, type Row } from '../part/table.ts';

/** Whether the user's filter selects the row with this label. */
export type Filter = (label: string) => boolean;

/** Does the work once, and resolves to its CPU time in microseconds. */
export type Measure = () => Promise<number>;

export interface Comparison {
  readonly label: string;
  readonly ours: Measure;
  readonly peer: Measure;
  readonly peerName: string;
  /** Unmeasured runs of tidelock, in which V8 optimises or the code cache fills. */
  readonly warmUps: number;
}

const ROUNDS = 3;
/** Slow work needs no repeating: the warm-up and the rounds each stop once tidelock has used this much. */
const MAX_PHASE_MICROS = 700_000;
const TARGET_RATIO = 3;
const MAX_ERROR_LENGTH = 1000;

/** Yields the row. If the work fails, it prints why instead, so that the rest of the sweep still runs. */
export async function* compare({ label, ours, peer, peerName, warmUps }: Comparison): AsyncGenerator<Row> {
  const [ourMicros, peerMicros]: [number[], number[]] = [[], []];
  try {
    for (let run = 0, used = 0; run < warmUps && used < MAX_PHASE_MICROS; run++) used += await ours();
    for (let round = 0, used = 0; round < ROUNDS && used < MAX_PHASE_MICROS; round++) {
      ourMicros.push(await ours());
      used += ourMicros[round]!;
      peerMicros.push(await peer());
    }
  } catch (error) {
    console.error(`cannot measure ${label}: ${(error as Error).message.slice(-MAX_ERROR_LENGTH)}`);
    process.exitCode = 1;
    return;
  }
  const [unit, scale] = median(ourMicros) >= 1000 ? ['ms', 1000] : ['µs', 1];
  const figures = { ours: median(ourMicros) / scale, peer: median(peerMicros) / scale, unit };
  yield { label, ...figures, peerName, better: 'lower', targetRatio: TARGET_RATIO };
}
