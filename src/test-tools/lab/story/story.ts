/**
 * Tells the story of a run: its events in plain words, with each violation inserted at the time it happens. For a long
 * run, only the events around the violations are kept. Control characters are removed, because the story is printed to
 * terminals.
 */
import { checkOptions } from '../../../base/option-name.ts';
import type { CheckedViolation, Verdict } from '../check/check-run.ts';
import { describeAssumptions } from '../check/guarantee/violation.ts';
import type { LabEvent } from '../history/event.ts';
import type { History } from '../history/history.ts';
import { describeEvent, isMessage } from './describe-event.ts';
import { replaceIdsWithNames } from './display-name.ts';
import { formatSeconds } from './duration.ts';

/** The default limit for the number of events in a story. */
const MAX_LINES = 200;

/**
 * One line of the story that `tellStory` returns: an event, a violation, or a note that events were omitted. `atUs` is
 * the simulated time since the start of the run, in microseconds.
 */
export interface StoryLine {
  readonly kind: 'event' | 'violation' | 'omission';
  readonly atUs: number;
  readonly text: string;
}

/**
 * Describes a run in plain sentences, in order of time, including its violations. Network messages are left out. If
 * there are more than `maxLines` events (200 by default), only those around the violations are kept.
 *
 * @example
 * ```ts
 * const history = await run({ adapter: tidelockAdapter(), plan: planOf(), seed: 1 });
 * for (const line of tellStory(history, checkHistory(history))) console.log(line.text);
 * ```
 */
export function tellStory(
  history: History,
  verdict: Verdict,
  options: { readonly maxLines?: number | undefined } = {},
): readonly StoryLine[] {
  checkOptions(options, ['maxLines'], { ownerName: 'tellStory' });
  const { maxLines = MAX_LINES } = options;
  const localEvents = history.events.filter((event) => !isMessage(event));
  const kept = selectEventsNearViolations(localEvents, verdict.violations, maxLines);
  const lines: StoryLine[] = [];
  let skipped = 0;
  for (const [index, event] of localEvents.entries()) {
    if (!kept.has(index)) {
      skipped++;
      continue;
    }
    pushOmittedEventsLine(lines, skipped, event.at);
    skipped = 0;
    lines.push({ kind: 'event', atUs: event.at, text: stripControlCharacters(describeEvent(event)) });
  }
  pushOmittedEventsLine(lines, skipped, localEvents.at(-1)?.at ?? 0);
  const violationLines = verdict.violations.map(createViolationLine).sort((a, b) => a.atUs - b.atUs);
  return mergeLines(lines, violationLines);
}

/** Formats a story for a terminal, with a time at the start of each line. */
export function formatStory(lines: readonly StoryLine[]): string {
  return lines
    .map(({ kind, atUs, text }) => `${formatSeconds(atUs).padStart(12)}  ${LINE_PREFIXES[kind]} ${text}\n`)
    .join('');
}

/** Describes a violation, and says whether it is a bug in the library or followed a broken assumption. */
export function explainViolation({ sentence, resource, verdict, broken }: CheckedViolation): string {
  const what = replaceIdsWithNames(sentence, resource);
  if (verdict === 'inside') return `${what} This is a bug: all assumptions held.`;
  const names = describeAssumptions(broken.map((breach) => breach.assumption));
  const causes = broken.map((breach) => replaceIdsWithNames(breach.sentence, resource));
  return `${what} An assumption was broken first (${names}): ${causes.join(' ')}`;
}

const LINE_PREFIXES = { event: ' ', violation: '!', omission: '…' } as const;

function createViolationLine(violation: CheckedViolation): StoryLine {
  return {
    kind: 'violation',
    atUs: violation.atUs,
    text: stripControlCharacters(explainViolation(violation)),
  };
}

function pushOmittedEventsLine(lines: StoryLine[], count: number, atUs: number): void {
  if (count > 0)
    lines.push({ kind: 'omission', atUs, text: `${count} ${count === 1 ? 'event' : 'events'} omitted` });
}

/**
 * Chooses the events to show, and returns their indices. If not all fit, it keeps an equal number before and after each
 * of the first violations.
 */
function selectEventsNearViolations(
  events: readonly LabEvent[],
  violations: readonly CheckedViolation[],
  maxLines: number,
): ReadonlySet<number> {
  if (events.length <= maxLines) return new Set(events.keys());
  const centres = violations
    .slice(0, MAX_VIOLATIONS_WITH_CONTEXT)
    .map(({ atUs }) => firstEventIndexFrom(events, atUs));
  if (centres.length === 0) centres.push(0);
  const reach = Math.max(1, Math.floor(maxLines / centres.length / 2));
  const kept = new Set<number>();
  for (const centre of centres)
    for (let index = centre - reach; index < centre + reach; index++) if (events[index]) kept.add(index);
  return kept;
}

/** Only this many violations are shown with the events around them. Later ones are shown on their own. */
const MAX_VIOLATIONS_WITH_CONTEXT = 10;

function firstEventIndexFrom(events: readonly LabEvent[], atUs: number): number {
  const index = events.findIndex((event) => event.at >= atUs);
  return index < 0 ? events.length : index;
}

function mergeLines(lines: readonly StoryLine[], violationLines: readonly StoryLine[]): readonly StoryLine[] {
  const merged: StoryLine[] = [];
  let next = 0;
  for (const line of lines) {
    for (; (violationLines[next]?.atUs ?? Number.POSITIVE_INFINITY) < line.atUs; next++)
      merged.push(violationLines[next]!);
    merged.push(line);
  }
  return [...merged, ...violationLines.slice(next)];
}

/**
 * Replaces control characters with spaces, so that a library's error message can't send escape sequences to the
 * terminal.
 */
export function stripControlCharacters(text: string): string {
  return text.replace(/[\u0000-\u001f\u007f-\u009f\u2028\u2029]+/g, ' ');
}
