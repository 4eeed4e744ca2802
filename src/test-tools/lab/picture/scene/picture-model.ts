/** Builds the scene of a run from its history and verdict: the lanes, their marks, and the violations. */

import type { CheckedViolation, Verdict } from '../../check/check-run.ts';
import { buildRunFacts, type RunFacts } from '../../check/facts/run-facts.ts';
import { bySeverity } from '../../check/severity.ts';
import type { History } from '../../history/history.ts';
import { clientOf } from '../../story/describe-event.ts';
import { displayName, replaceIdsWithNames } from '../../story/display-name.ts';
import { pictureEndUs } from '../../story/duration.ts';
import { headlineOf } from '../../story/headline.ts';
import { createClientMarks } from './client-mark.ts';
import { createFaultMarks } from './fault-mark.ts';
import { createKeyMarks } from './key-mark.ts';
import type { Lane, LaneLookup, Mark, PictureModel, ViolationBand } from './mark.ts';
import { createAllMessageMarks } from './message-mark.ts';
import { computeClockSkewPoints } from './skew.ts';

/** The maximum number of marks in a picture. More would make it unreadable, and the browser slow. */
const MAX_MARKS = 50_000;

const OVERLAP_GUARANTEES: ReadonlySet<string> = new Set(['exclusion', 'readers-writers', 'permits']);

export function buildPictureModel(history: History, verdict: Verdict): PictureModel {
  const { header, events } = history;
  const untilUs = pictureEndUs(history, verdict);
  const { lanes, index } = buildLanes(history);
  const whole = buildRunFacts(history);
  // Bars that never finish are drawn up to the right edge of the picture.
  const facts = { ...whole, endAtUs: untilUs };
  const marks: Mark[] = [
    ...createClientMarks(facts, index),
    ...createKeyMarks(facts, index),
    ...createFaultMarks(events, index, untilUs),
    ...createAllMessageMarks(events, index),
  ];
  return {
    title: header.library,
    replayToken: header.replay,
    seed: header.seed,
    lanes,
    marks: marks.slice(0, MAX_MARKS),
    violationBands: createViolationBands(verdict, facts, index),
    untilUs,
    omittedMarkCount: Math.max(0, marks.length - MAX_MARKS),
  };
}

function buildLanes(history: History): { lanes: readonly Lane[]; index: LaneLookup } {
  const { header, events } = history;
  const lanes: Lane[] = [];
  const put = (lane: Omit<Lane, 'skew'>, node?: string): number =>
    lanes.push({ ...lane, skew: node === undefined ? [] : computeClockSkewPoints(events, node) }) - 1;
  const numbers = new Map(header.clients.map((name, number) => [name, number]));
  const byClient = new Map(
    header.clients.map((name, number) => [
      name,
      put({ kind: 'client', name: displayName(name), clientIndex: number }, name),
    ]),
  );
  const byLink = new Map(
    listUsedLinks(history).map(([from, to]) => [
      `${from} ${to}`,
      put({
        kind: 'link',
        name: `${displayName(from)} ↔ ${displayName(to)}`,
        clientIndex: numbers.get(from) ?? -1,
      }),
    ]),
  );
  const byInstance = new Map(
    header.instances.map((name) => [
      name,
      put({ kind: 'instance', name: displayName(name), clientIndex: -1 }, name),
    ]),
  );
  return { lanes, index: { byClient, byInstance, byLink, clientIndexOf: (name) => numbers.get(name) ?? -1 } };
}

/** Returns the client-server pairs that appear in any event. Other links get no lane. */
function listUsedLinks({ header, events }: History): readonly (readonly [string, string])[] {
  const used = new Set(
    events.map((event) =>
      'client' in event && 'instance' in event ? `${event.client} ${event.instance}` : '',
    ),
  );
  return header.clients
    .flatMap((client) => header.instances.map((instance) => [client, instance] as const))
    .filter(([client, instance]) => used.has(`${client} ${instance}`));
}

/** Makes one band for each violation, except that repeats are added to the band of the first occurrence. */
function createViolationBands(
  { violations }: Verdict,
  facts: RunFacts,
  index: LaneLookup,
): readonly ViolationBand[] {
  const bands = new Map<string, ViolationBand>();
  for (const violation of violations.toSorted(bySeverity)) {
    const next = createBand(violation, index, facts);
    // If a violation has no resource, use its headline to distinguish it from others.
    const subject = violation.resource ?? next.headline;
    const key = JSON.stringify([next.guarantee, next.verdict, next.laneIndexes.toSorted(), subject]);
    const first = bands.get(key);
    const { fromUs, untilUs } = next;
    bands.set(
      key,
      first === undefined ? next : { ...first, repeatedSpans: [...first.repeatedSpans, { fromUs, untilUs }] },
    );
  }
  return [...bands.values()];
}

function createBand(
  violation: CheckedViolation,
  index: LaneLookup,
  { events, endAtUs: endUs }: RunFacts,
): ViolationBand {
  const clients = new Set(violation.locks.map(clientOf));
  const fromUs = Math.min(violation.atUs, endUs);
  return {
    fromUs,
    untilUs: Math.max(fromUs, Math.min(violation.untilUs, endUs)),
    laneIndexes: [...clients].flatMap((client) => index.byClient.get(client) ?? []),
    guarantee: violation.promise,
    headline: headlineOf(violation, events),
    repeatedSpans: [],
    isOverlap: OVERLAP_GUARANTEES.has(violation.promise),
    verdict: violation.verdict,
    brokenAssumptions: violation.broken.map((breach) => replaceIdsWithNames(breach.sentence)),
  };
}
