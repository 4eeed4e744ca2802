/** Places the labels of bars so that none overprints another, at any zoom level. */
import type { Mark } from './scene/mark.ts';

/**
 * Narrows each labelled bar to its longest part that no other labelled bar covers, with a sweep line over each lane.
 * A bar that is completely covered is left out.
 * @param bars in the order they are drawn, so later ones cover earlier ones
 */
export function findLabelSpans(bars: readonly Mark[]): readonly Mark[] {
  const labelled = bars.filter(({ label, fromUs, untilUs }) => label !== undefined && fromUs < untilUs);
  const edges = labelled
    .flatMap(({ laneIndex, fromUs, untilUs }, index) =>
      [fromUs, untilUs].map((atUs) => ({ laneIndex, atUs, index })),
    )
    .sort((a, b) => a.laneIndex - b.laneIndex || a.atUs - b.atUs);
  const longest = new Map<Mark, Mark>();
  const open = new Set<number>();
  let top: Mark | undefined;
  let sinceUs = 0;
  for (const { atUs, index } of edges) {
    if (!open.delete(index)) open.add(index);
    const next = labelled[Math.max(-1, ...open)];
    if (next === top) continue;
    if (top !== undefined && atUs - sinceUs > measureUs(longest.get(top)))
      longest.set(top, { ...top, fromUs: sinceUs, untilUs: atUs });
    top = next;
    sinceUs = atUs;
  }
  return [...longest.values()];
}

function measureUs(mark: Mark | undefined): number {
  return mark === undefined ? 0 : mark.untilUs - mark.fromUs;
}
