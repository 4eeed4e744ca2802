/** The cause of a refusal because this client's servers would let two clients hold the same lock. */

import type { Verdict } from './verdict.ts';

export class SetupConflict extends Error {
  /** Says what conflicts and what to do. The message is short, because an error repeats it for each server. */
  readonly advice: string;

  constructor(advice: string) {
    super('conflicting setup');
    this.advice = advice;
  }
}

export function findSetupConflict(verdicts: readonly Verdict[]): SetupConflict | undefined {
  return verdicts
    .map((each) => each.kind === 'down' && each.cause)
    .find((cause) => cause instanceof SetupConflict);
}

export function createOtherServersConflict(
  prefix: string,
  names: Readonly<Record<'own' | 'other' | 'shared', readonly string[]>>,
): SetupConflict {
  // Clients of clusters are named by their position, so two lists can look alike.
  const looksAlike =
    names.own.length === names.other.length && names.other.every((name) => names.own.includes(name));
  const note = looksAlike ? ' (the same names as here, but not the same servers)' : '';
  return new SetupConflict(
    `Another client with the prefix "${prefix}" is already using the servers ${names.other.toSorted().join(', ')}${note}, and shares only ` +
      `${names.shared.join(', ')} with this one, so both could hold the same lock. Give all processes the same servers, and add ` +
      'or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to ' +
      'another application, give this one its own prefix. If it has stopped, retry once its longest TTL has passed',
  );
}

export function createDuplicateConflict(names: readonly string[]): SetupConflict {
  return new SetupConflict(
    `${names.toSorted().join(' and ')} are the same server, so one failure would cost two votes. Pass one client for each Redis server`,
  );
}
