/** Summarises a failing schedule in which a lock was lost: who lost it where, who took it, and who then wrote what. */
import type { Difference } from '../check/difference.ts';
import { callerLetter, type Step } from '../runtime/actor.ts';
import { findCallSite, type SourceMapper } from '../runtime/call-site.ts';
import type { Run } from '../search/runner.ts';
import { excerpt } from './excerpt.ts';
import { describeRequest } from './row.ts';

export function describeLostLock({ events, problem }: Run, mapper: SourceMapper): string | undefined {
  const loss = events.find((event) => event.kind === 'lost lock');
  if (loss === undefined) return undefined;
  const loser = callerLetter(loss.caller);
  const later = events.slice(events.indexOf(loss)).filter((event) => event.kind === 'step');
  const own = later.filter(({ actor }) => actor.index === loss.caller);
  const locate = (step: Step) => {
    const { userLocation } = findCallSite(step.operations[0]?.stack, mapper);
    return `step ${events.indexOf(step) + 1}${userLocation === undefined ? '' : ` (${userLocation})`}`;
  };
  const quote = (step: Step) => `${locate(step)}: ${excerpt(describeRequest(step), [])}`;
  const takeover = later.find(({ takesOverLock }) => takesOverLock);
  const differences =
    problem?.kind === 'not serializable' ? problem.serialOutcomes.match(problem.outcome)?.differences : [];
  const all = later.filter(isWrite);
  const harmful = all.filter((step) => differences?.some((each) => contributesTo(step, each)));
  const writes = harmful.length > 0 ? harmful : all;
  const retryAt = own.findIndex(({ operations }) => operations[0]?.name === 'acquire');
  const unlocked = (retryAt < 0 ? own : own.slice(0, retryAt)).findLast((step) => writes.includes(step));
  const repeated = retryAt < 0 ? undefined : own.slice(retryAt).findLast((step) => writes.includes(step));
  const last = repeated ?? (unlocked && writes.at(-1));
  const steps = events.filter((event) => event.kind === 'step');
  const earlier = steps.findLast(
    (step) => step.actor.index === loss.caller && isWrite(step) && !later.includes(step),
  );
  return [
    `Caller ${loser} lost its lock on ${loss.resources.join(', ')}${own[0] ? ` before ${locate(own[0])}` : ''}` +
      `${takeover ? `, and caller ${callerLetter(takeover.actor.index)} acquired it` : ''}.`,
    unlocked && `Without the lock, caller ${loser} wrote at ${quote(unlocked)}`,
    !unlocked && earlier && `Caller ${loser} had already written at ${quote(earlier)}`,
    last &&
      last !== unlocked &&
      `Then caller ${callerLetter(last.actor.index)} ${repeated ? 'locked again, and ' : ''}wrote at ${quote(last)}`,
  ]
    .filter(Boolean)
    .join('\n');
}

function isWrite({ hasWritten, operations }: Step): boolean {
  return hasWritten && operations[0]?.lockRole === undefined;
}

function contributesTo(step: Step, difference: Difference): boolean {
  if (difference.kind === 'key')
    return [difference.name, `0 ${difference.name}`].some((name) => step.footprint.writes.has(name));
  const subject = difference.kind === 'rows' ? difference.table.match(/\w+/g)?.at(-1) : difference.call;
  return describeRequest(step).includes(subject ?? '');
}
