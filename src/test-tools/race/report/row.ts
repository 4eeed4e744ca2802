/** The rows of a report: what each caller did, and where in the source. */
import { describeCallOutcome } from '../check/call-result.ts';
import type { Run } from '../run/runner.ts';
import { callerLetter, type Step } from '../runtime/actor.ts';
import { type CallSite, findCallSite, type SourceMapper } from '../runtime/call-site.ts';
import type { TraceEvent } from '../schedule/execution.ts';
import { excerpt } from './excerpt.ts';

/** A loop of up to MAX_LOOP_PERIOD steps is collapsed in the report if it repeats at least MIN_LOOP_ITERATIONS times. */
const MIN_LOOP_ITERATIONS = 3;
const MAX_LOOP_PERIOD = 8;
const FAULT_SUFFIXES = { 'lost reply': ', but the reply is lost', lag: ' from a lagging replica' } as const;

export interface Row {
  /** The step number. Empty for the row that summarizes a collapsed loop. */
  readonly stepLabel: string;
  /** The index into `Table.callers`; undefined if the row concerns all of them. */
  readonly column: number | undefined;
  readonly text: string;
  readonly location: string;
}

export interface Table {
  /** The callers that took part, and how each one ended. */
  readonly callers: readonly { readonly letter: string; readonly title: string; readonly ending: string }[];
  readonly rows: readonly Row[];
}

/** @param names the names of the callers' functions */
export function buildTable(
  { events, callOutcomes, problem, moves }: Run,
  names: readonly string[],
  mapper: SourceMapper,
): Table {
  const steps = events.filter((event) => event.kind === 'step');
  const callers = [...names.keys()].filter((caller) =>
    moves.some((move) => 'caller' in move && move.caller === caller),
  );
  const requests = [...new Set(steps.map(describeRequest))];
  const replies = [...new Set(steps.map((step) => step.describeReply?.() ?? ''))];
  const toRow = (event: TraceEvent): Omit<Row, 'stepLabel'> => {
    if (event.kind === 'wait') return { column: undefined, text: `${event.ms} ms pass`, location: '' };
    if (event.kind === 'expiry') return { column: undefined, text: `${event.key} expires`, location: '' };
    if (event.kind === 'lost lock') {
      const text = `loses its lock on ${event.resources.join(', ')} ${event.isNoticed ? 'in a long pause' : 'without noticing'}`;
      return { column: callers.indexOf(event.caller), text, location: '' };
    }
    if (event.kind === 'crash')
      return { column: callers.indexOf(event.caller), text: 'crashes', location: '' };
    const reply =
      event.describeReply &&
      `${event.wasBlocked ? 'blocks, then ' : ''}${excerpt(event.describeReply(), replies)}`;
    const text = `${excerpt(describeRequest(event), requests)} → ${reply ?? 'blocks'}${event.fault ? FAULT_SUFFIXES[event.fault] : ''}${event.isReplyLate ? ', but the reply is late' : ''}${event.sharesPacket ? ', in one packet with the next reply' : ''}`;
    return { column: callers.indexOf(event.actor.index), text, location: '' };
  };
  const endingTexts = callOutcomes.map((outcome) =>
    outcome === undefined ? '' : describeCallOutcome(outcome).replace(/(?<!\s)\s*\n\s*/g, ' '),
  );
  const describeCaller = (caller: number) => {
    const isBackground = steps.some(({ actor }) => actor.index === caller && actor.role === 'background');
    const ending = isBackground ? 'in the background' : excerpt(endingTexts[caller] ?? '', endingTexts);
    const isStuck = problem?.kind === 'stuck' && problem.callers.includes(caller);
    const letter = callerLetter(caller);
    return {
      letter,
      title: `${letter} ${names[caller]}`.trim(),
      ending: isStuck ? 'never finishes' : ending,
    };
  };
  const rows = events.map((event, at) => ({ stepLabel: String(at + 1), ...toRow(event) }));
  // Formatting a call stack is slow, so look up source locations only for the rows that remain after loops are
  // collapsed.
  const folded = foldLoops(rows, events);
  const shown = folded.map(({ stepLabel }) => events[Number(stepLabel) - 1]);
  const locations = findStepLocations(
    shown.filter((event) => event?.kind === 'step'),
    mapper,
  );
  return {
    callers: callers.map(describeCaller),
    rows: folded.map((row, at) => ({ ...row, location: locations.get(shown[at]) ?? '' })),
  };
}

/** Formats a step's commands, such as `SET seats 0` or `MULTI INCR visits; EXPIRE visits 10 EXEC`. */
export function describeRequest({ operations }: Step): string {
  const texts = operations.map((operation) => operation.describe());
  return texts[0] === 'MULTI' && texts.at(-1) === 'EXEC'
    ? `MULTI ${texts.slice(1, -1).join('; ')} EXEC`
    : texts.join('; ');
}

/**
 * Finds each step's source location. Adds the line inside a package if the user's line alone doesn't tell the steps
 * apart.
 */
function findStepLocations(
  steps: readonly Step[],
  mapper: SourceMapper,
): ReadonlyMap<TraceEvent | undefined, string> {
  const sites = steps.map(({ operations }) => findCallSite(operations[0]?.stack, mapper));
  const describe = ({ userLocation, libraryLocation, isUserLocationApproximate }: CallSite): string => {
    if (userLocation === undefined || libraryLocation === undefined)
      return userLocation ?? libraryLocation ?? '';
    const isAmbiguous =
      isUserLocationApproximate ||
      sites.some((other) => other.userLocation === userLocation && other.libraryLocation !== libraryLocation);
    return isAmbiguous ? `${userLocation} via ${libraryLocation}` : userLocation;
  };
  return new Map(steps.map((step, at) => [step, describe(sites[at]!)]));
}

/**
 * Collapses a polling loop to its first iteration and a count. Sleeps of any length count as equal, because of jitter.
 */
function foldLoops(rows: readonly Row[], events: readonly TraceEvent[]): readonly Row[] {
  const keys = rows.map(({ column, text }, at) =>
    events[at]?.kind === 'wait' ? 'wait' : `${column} ${text.replace(/\d{13}/g, '')}`,
  );
  const folded: Row[] = [];
  for (let at = 0; at < rows.length;) {
    const { period, rounds } = findLoop(keys, at);
    const end = at + period * rounds;
    folded.push(...rows.slice(at, at + period));
    if (rounds > 1) {
      const ms = events
        .slice(at + period, end)
        .reduce((sum, event) => sum + (event.kind === 'wait' ? event.ms : 0), 0);
      const what = period === 1 ? `step ${at + 1} repeats` : `steps ${at + 1}-${at + period} repeat`;
      const text = `… ${what} ${rounds - 1} more times${ms > 0 ? `, for ${ms} ms` : ''}`;
      folded.push({ stepLabel: '', column: undefined, text, location: '' });
    }
    at = end;
  }
  return folded;
}

function findLoop(
  keys: readonly string[],
  from: number,
): { readonly period: number; readonly rounds: number } {
  for (let period = 1; period <= MAX_LOOP_PERIOD; period++) {
    let end = from + period;
    while (end < keys.length && keys[end] === keys[end - period]) end++;
    const rounds = Math.floor((end - from) / period);
    if (rounds >= MIN_LOOP_ITERATIONS) return { period, rounds };
  }
  return { period: 1, rounds: 1 };
}
