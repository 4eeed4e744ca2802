/**
 * Finds the faults in a run that exceed its declared assumptions, called breaches. A violation is excused only if a
 * breach could have caused it and the guarantee relies on that assumption. Otherwise it is a bug.
 */
import type { Assumptions, EventKind, EventOf, LabEvent } from '../history/event.ts';
import { formatDuration, formatInstant } from '../history/format-time.ts';
import { findClockBlindSpots } from './clock-blind-spot.ts';
import type { RunFacts } from './facts/run-facts.ts';
import type { AssumptionName, Violation } from './guarantee/violation.ts';

/** A fault that broke a declared assumption, and the period during which it had an effect. */
export interface AssumptionBreach {
  readonly assumption: AssumptionName;
  readonly atUs: number;
  readonly untilUs: number;
  readonly sentence: string;
}

/** A fault of a kind that is allowed a limited number of times, such as data loss or eviction. */
interface CountLimitedFault {
  readonly atUs: number;
  /** When the fault's effect ends. Undefined for an instantaneous fault. */
  readonly untilUs?: number;
  /** Identifies what the fault affected. Faults with the same identity are counted once. */
  readonly targetId: string;
  readonly description: string;
}

/** Finds the faults in a run that exceeded its declared assumptions. */
export class AssumptionChecker {
  readonly #assumptions: Assumptions;
  /**
   * Faults that each break an assumption by themselves, unlike data loss and evictions, which are counted against a
   * limit.
   */
  readonly #standaloneBreaches: AssumptionBreach[] = [];
  readonly #countLimitedFaults: Readonly<Record<'amnesia' | 'evictions', CountLimitedFault[]>> = {
    amnesia: [],
    evictions: [],
  };

  constructor(facts: RunFacts) {
    this.#assumptions = facts.header.assumptions;
    for (const event of facts.events) this.#checkEvent(event, facts.endAtUs);
    this.#checkClockRates(facts);
    this.#checkDelays(facts);
    this.#checkPauses(facts);
    this.#checkIsolation(facts);
    for (const { fromUs, description, ...span } of findClockBlindSpots(facts))
      this.#standaloneBreaches.push({ ...span, atUs: fromUs, sentence: description });
  }

  /** Returns the breaches that may have caused a violation, in chronological order. */
  findBreachesBefore({ sinceUs, atUs, reliesOn }: Violation): readonly AssumptionBreach[] {
    const single = this.#standaloneBreaches.filter(
      (breach) => breach.atUs <= atUs && breach.untilUs >= sinceUs,
    );
    const counted = (['amnesia', 'evictions'] as const).flatMap((name) =>
      this.#findExceededLimit(name, sinceUs, atUs),
    );
    return [...single, ...counted]
      .filter(({ assumption }) => reliesOn.includes(assumption))
      .sort((a, b) => a.atUs - b.atUs);
  }

  #findExceededLimit(
    assumption: 'amnesia' | 'evictions',
    sinceUs: number,
    untilUs: number,
  ): readonly AssumptionBreach[] {
    const overlapping = this.#countLimitedFaults[assumption].filter(
      (fault) => sinceUs <= (fault.untilUs ?? fault.atUs) && fault.atUs <= untilUs,
    );
    const distinct = [...new Map(overlapping.map((fault) => [fault.targetId, fault])).values()];
    const beyond = distinct.length > this.#assumptions[assumption] ? distinct : [];
    return beyond.map(({ atUs, description: sentence }) => ({ assumption, atUs, untilUs: atUs, sentence }));
  }

  #checkEvent(event: LabEvent, endAtUs: number): void {
    const take = EVENT_CHECKS[event.kind] as EventCheck<EventKind> | undefined;
    take?.(event, {
      assumptions: this.#assumptions,
      standaloneBreaches: this.#standaloneBreaches,
      countLimitedFaults: this.#countLimitedFaults,
      endAtUs,
    });
  }

  /** Finds clocks that drift too fast. Each rate applies until the clock's next rate change. */
  #checkClockRates({ events, endAtUs }: RunFacts): void {
    const last = new Map<string, EventOf<'clock-rate'>>();
    const close = (event: EventOf<'clock-rate'> | undefined, untilUs: number) => {
      // The 1e-9 allows for floating-point error, so that a rate exactly at the bound, such as 1.005, is accepted.
      if (event === undefined || Math.abs(event.rate - 1) <= this.#assumptions.clockRateBound + 1e-9) return;
      const { at, node, rate } = event;
      const sentence = `From ${formatInstant(at)}, ${node}'s clock runs at ${rate} times normal speed (allowed: 1 ± ${this.#assumptions.clockRateBound}).`;
      this.#standaloneBreaches.push({ assumption: 'clockRateBound', atUs: at, untilUs, sentence });
    };
    for (const event of events) {
      if (event.kind !== 'clock-rate') continue;
      close(last.get(event.node), event.at);
      last.set(event.node, event);
    }
    for (const event of last.values()) close(event, endAtUs);
  }

  /** Finds partitions and slow links that exceed the delay limit. Each lasts until the link heals. */
  #checkDelays({ events, endAtUs }: RunFacts): void {
    const open = new Map<string, EventOf<'partition' | 'delay'>>();
    const close = (link: string, untilUs: number) => {
      const event = open.get(link);
      open.delete(link);
      const lengthUs = event === undefined ? 0 : event.kind === 'delay' ? event.byUs : untilUs - event.at;
      if (event === undefined || lengthUs <= this.#assumptions.delayUs) return;
      const what = event.kind === 'delay' ? 'is slowed by' : 'is cut for';
      const sentence = `At ${formatInstant(event.at)}, the network between ${event.client} and ${event.instance} ${what} ${formatDuration(lengthUs)} (allowed: ${formatDuration(this.#assumptions.delayUs)}).`;
      this.#standaloneBreaches.push({ assumption: 'delayUs', atUs: event.at, untilUs, sentence });
    };
    for (const event of events) {
      if (event.kind !== 'partition' && event.kind !== 'delay' && event.kind !== 'heal') continue;
      const link = `${event.client} ${event.instance}`;
      if (event.kind === 'heal' || open.has(link)) close(link, event.at);
      if (event.kind !== 'heal') open.set(link, event);
    }
    for (const link of [...open.keys()]) close(link, endAtUs);
  }

  /** Counts an isolated master as data loss: it keeps accepting writes, which are discarded when it rejoins. */
  #checkIsolation({ events, endAtUs }: RunFacts): void {
    const open = new Map<string, number>();
    const close = (instance: string, untilUs: number) => {
      const atUs = open.get(instance);
      open.delete(instance);
      if (atUs === undefined) return;
      const description = `At ${formatInstant(atUs)}, ${instance} is cut off from its replicas, so it loses later writes (${describeAllowedDataLoss(this.#assumptions)}).`;
      this.#countLimitedFaults.amnesia.push({ atUs, untilUs, targetId: instance, description });
    };
    for (const event of events) {
      if (event.kind === 'isolated') open.set(event.instance, event.at);
      else if (event.kind === 'rejoined') close(event.instance, event.at);
    }
    for (const instance of [...open.keys()]) close(instance, endAtUs);
  }

  #checkPauses({ pauses }: RunFacts): void {
    const { pauseUs } = this.#assumptions;
    for (const [client, spans] of pauses)
      for (const { fromUs, untilUs } of spans) {
        if (untilUs - fromUs <= pauseUs) continue;
        const sentence = `At ${formatInstant(fromUs)}, ${client} is paused for ${formatDuration(untilUs - fromUs)} (allowed: ${formatDuration(pauseUs)}).`;
        this.#standaloneBreaches.push({ assumption: 'pauseUs', atUs: fromUs, untilUs, sentence });
      }
  }
}

interface BreachCheckContext {
  readonly assumptions: Assumptions;
  readonly standaloneBreaches: AssumptionBreach[];
  readonly countLimitedFaults: Readonly<Record<'amnesia' | 'evictions', CountLimitedFault[]>>;
  readonly endAtUs: number;
}

type EventCheck<Kind extends EventKind> = (event: EventOf<Kind>, context: BreachCheckContext) => void;

/** Checks for the assumptions that a single event can break. */
const EVENT_CHECKS: { readonly [Kind in EventKind]?: EventCheck<Kind> } = {
  'clock-step': ({ at, node, byUs }, { assumptions, standaloneBreaches }) => {
    if (Math.abs(byUs) <= assumptions.clockStepUs) return;
    const direction = byUs < 0 ? 'back' : 'forward';
    const sentence = `At ${formatInstant(at)}, ${node}'s clock jumps ${direction} by ${formatDuration(Math.abs(byUs))} (allowed: ${formatDuration(assumptions.clockStepUs)}).`;
    standaloneBreaches.push({ assumption: 'clockStepUs', atUs: at, untilUs: at, sentence });
  },
  slow: ({ at, instance, forUs }, { assumptions, standaloneBreaches }) => {
    if (forUs <= assumptions.delayUs) return;
    const sentence = `At ${formatInstant(at)}, ${instance} stops responding for ${formatDuration(forUs)} (allowed: ${formatDuration(assumptions.delayUs)}).`;
    standaloneBreaches.push({ assumption: 'delayUs', atUs: at, untilUs: at + forUs, sentence });
  },
  'key-evicted': ({ at, instance, key }, { assumptions, countLimitedFaults }) => {
    const description = `At ${formatInstant(at)}, ${instance} evicts the key for ${key} (evictions allowed: ${assumptions.evictions}).`;
    countLimitedFaults.evictions.push({ atUs: at, targetId: `${instance} ${at} ${key}`, description });
  },
  back: countDataLoss,
  flush: countDataLoss,
  failover: countDataLoss,
};

function countDataLoss(
  { at, kind, instance, memory, lost }: EventOf<'back' | 'flush' | 'failover'>,
  { assumptions, countLimitedFaults }: BreachCheckContext,
): void {
  if (memory === 'kept' && lost.length === 0) return;
  const cause = { back: 'a restart', flush: 'a flush', failover: 'a failover' }[kind];
  const description = `At ${formatInstant(at)}, ${instance} loses data in ${cause} (${describeAllowedDataLoss(assumptions)}).`;
  countLimitedFaults.amnesia.push({ atUs: at, targetId: instance, description });
}

function describeAllowedDataLoss({ amnesia }: Assumptions): string {
  return `servers allowed to lose data: ${amnesia}`;
}
