/** Builds the marks in a server's lane: one bar for the lifetime of each key, in the colour of its owner. */
import type { KeyLifetime } from '../../check/facts/key-lifetime.ts';
import type { RunFacts } from '../../check/facts/run-facts.ts';
import { clientOf } from '../../story/describe-event.ts';
import { capitalize, displayName } from '../../story/display-name.ts';
import { formatSeconds } from '../../story/duration.ts';
import type { LaneLookup, Mark } from './mark.ts';

const END_DESCRIPTIONS: Readonly<Record<KeyLifetime['endReason'], string>> = {
  'key-released': 'is released',
  'key-expired': 'expires',
  'key-evicted': 'is evicted',
  back: 'is lost in a restart',
  flush: 'is flushed',
  failover: 'is lost in a failover',
  open: 'still exists',
};

export function createKeyMarks({ keyLifetimes, endAtUs }: RunFacts, index: LaneLookup): readonly Mark[] {
  return [...keyLifetimes.values()].flat().flatMap((life) => {
    const laneIndex = index.byInstance.get(life.instance);
    if (laneIndex === undefined) return [];
    const untilUs = Math.min(life.untilUs, endAtUs);
    const owner = clientOf(life.owner);
    const text = capitalize(
      `${displayName(owner)}'s key for ${displayName(life.key)} is set on ${displayName(life.instance)} at ` +
        `${formatSeconds(life.fromUs)} and ${END_DESCRIPTIONS[life.endReason]} at ${formatSeconds(untilUs)}.`,
    );
    return [
      {
        kind: 'key',
        laneIndex,
        clientIndex: index.clientIndexOf(owner),
        fromUs: life.fromUs,
        untilUs,
        text,
        label: `${displayName(owner)}'s key`,
      } as const,
    ];
  });
}
