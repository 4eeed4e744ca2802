/**
 * Recognises polling loops, so that waking a sleeper at every step of another caller doesn't make the search endless. As in
 * fair stateless model checking (Musuvathi and Qadeer, 2008), a caller that only repeats itself must let the others run.
 *
 * A round is what a caller does from one sleep to the next. A loop that counts its rounds and then gives up is a timeout,
 * and timeouts never fire just because a command is slow.
 */
import { ALL_KEYS_RESOURCE } from '../redis/server.ts';
import type { Actor, Footprint, Step } from '../runtime/actor.ts';
import type { Poll } from './move.ts';

interface Round {
  /** The number of steps that all callers had taken when the round began. */
  readonly firstStepIndex: number;
  /** The number of queries and calls with which the caller had changed something by then. */
  readonly writeCount: number;
  /** Whether the caller woke while another one's operation was ready. */
  readonly isEarly: boolean;
}

/** A round that changes nothing and only leads back to the sleep, as long as nobody writes to its resources. */
export interface IdleRound {
  /** The `Poll.position` at which it begins. */
  readonly position: string;
  readonly resources: readonly string[];
  readonly stepCount: number;
}

const FIRST_ROUND: Round = { firstStepIndex: 0, writeCount: 0, isEarly: false };

export class PollingRounds {
  readonly #steps: Step[] = [];
  readonly #roundsByActor = new Map<Actor, readonly [previous: Round, current: Round]>();

  recordStep(step: Step): void {
    this.#steps.push(step);
  }

  recordWakeUp(actor: Actor, isEarly: boolean): void {
    const [, previous = FIRST_ROUND] = this.#roundsByActor.get(actor) ?? [];
    const current = { firstStepIndex: this.#steps.length, writeCount: actor.writes.length, isEarly };
    this.#roundsByActor.set(actor, [previous, current]);
  }

  /** Whether a sleeper has been woken early only to repeat itself, and no other caller has touched its data since. */
  isLooping(actor: Actor): boolean {
    const { round, steps } = this.#findRepetition(actor) ?? {};
    if (round === undefined || steps === undefined) return false;
    return !this.#steps
      .slice(round.firstStepIndex)
      .some((other) => other.actor !== actor && steps.some(([, own]) => sharesWrite(own, other)));
  }

  /**
   * Returns a sleeper's last round if it was woken early, changed nothing, and learned nothing new. The rest of the
   * schedule is then the same as if it had slept on.
   */
  findIdleRound(actor: Actor): IdleRound | undefined {
    const { round, steps = [] } = this.#findRepetition(actor) ?? {};
    const isUnchanged = (before: Step, step: Step) =>
      before.describeReply?.() === step.describeReply?.() ||
      // A reply such as a TTL changes by itself.
      !this.#steps
        .slice(this.#steps.indexOf(before), this.#steps.indexOf(step))
        .some((other) => sharesWrite(step, other));
    const isIdle =
      steps.length > 0 &&
      round?.writeCount === actor.writes.length &&
      steps.every(([before, step]) => !writesToRedis(step) && isUnchanged(before, step));
    if (!isIdle) return undefined;
    return {
      position: describePosition(actor, this.#steps.slice(0, round.firstStepIndex)),
      resources: steps.flatMap(([, { footprint }]) => listResources(footprint)),
      stepCount: steps.length,
    };
  }

  describePoll(actor: Actor): Poll {
    const isChangedByResource = new Map<string, boolean>();
    for (const { actor: mover, footprint } of this.#steps)
      if (mover === actor) for (const name of listResources(footprint)) isChangedByResource.set(name, false);
      else
        for (const name of isChangedByResource.keys())
          if (writesTo(footprint, name)) isChangedByResource.set(name, true);
    const changedResources = [...isChangedByResource].flatMap(([name, isChanged]) => (isChanged ? name : []));
    return { position: describePosition(actor, this.#steps), changedResources };
  }

  /** If an early round has sent the same commands for the same keys as the one before, returns their steps in pairs. */
  #findRepetition(actor: Actor): { round: Round; steps: readonly (readonly [Step, Step])[] } | undefined {
    const [previous, round] = this.#roundsByActor.get(actor) ?? [];
    if (previous === undefined || !round?.isEarly) return undefined;
    const listSteps = (from: number, to?: number) =>
      this.#steps.slice(from, to).filter((step) => step.actor === actor);
    const own = listSteps(round.firstStepIndex);
    // The first round also contains whatever came before the loop.
    const earlier = listSteps(previous.firstStepIndex, round.firstStepIndex);
    const before = previous === FIRST_ROUND && own.length > 0 ? earlier.slice(-own.length) : earlier;
    if (before.map(describeShape).join() !== own.map(describeShape).join()) return undefined;
    return { round, steps: own.map((step, at) => [before[at]!, step]) };
  }
}

function listResources({ reads, writes }: Footprint): readonly string[] {
  return [...new Set([...reads, ...writes])].sort();
}

function describePosition(actor: Actor, steps: readonly Step[]): string {
  const texts = steps
    .filter((step) => step.actor === actor)
    .map((step) => `${describeShape(step)} ${step.describeReply?.()}`);
  return `${actor.index} ${texts.filter((text, index) => text !== texts[index - 1])}`;
}

/** Leaves out the arguments of a Redis command, which may contain a new token or time in every round. */
function describeShape({ operations, footprint }: Step): string {
  const names = operations.map((each) => (each.kind === 'command' ? each.name : each.describe()));
  return `${names} ${listResources(footprint)}`;
}

function writesToRedis({ operations, footprint }: Step): boolean {
  return operations[0]?.kind === 'command' && footprint.writes.size > 0;
}

export function writesTo({ writes }: Footprint, resource: string): boolean {
  return resource === ALL_KEYS_RESOURCE
    ? writes.size > 0
    : writes.has(resource) || writes.has(ALL_KEYS_RESOURCE);
}

function sharesWrite({ footprint: one }: Step, { footprint: other }: Step): boolean {
  const meets = (writer: Footprint, user: Footprint) =>
    listResources(user).some((name) => writesTo(writer, name));
  return meets(one, other) || meets(other, one);
}
