/** Records the path of a run as the set of its basic blocks, which it marks in a hash table as AFL does. */
import type { Probe, ProbePoint } from '../../vm/code/probe.ts';

const BLOCK_SLOT_COUNT = 4096;

export class PathProbe implements Probe {
  readonly #hits = new Uint8Array(BLOCK_SLOT_COUNT);

  before({ proto, pc, startsLineOrBlock, bindValue }: ProbePoint): string {
    return startsLineOrBlock
      ? `${bindValue(this.#hits)}[${(proto.lines[pc]! * 61 + pc) % BLOCK_SLOT_COUNT}]=1;`
      : '';
  }

  reset(): void {
    this.#hits.fill(0);
  }

  coveredBlocks(): readonly number[] {
    const blocks: number[] = [];
    for (let at = this.#hits.indexOf(1); at >= 0; at = this.#hits.indexOf(1, at + 1)) blocks.push(at);
    return blocks;
  }
}
