/** Records which callers use which resources, over all schedules. */
import { ALL_KEYS_RESOURCE } from '../redis/server.ts';
import type { Footprint } from '../runtime/actor.ts';

interface ResourceUsers {
  readonly allCallers: Set<number>;
  readonly writers: Set<number>;
  /** Whether a caller has sent a write command for the resource, even if that command changed nothing. */
  mayBeWritten?: boolean;
}

export class Contention {
  readonly #usersByResource = new Map<string, ResourceUsers>();

  get isEmpty(): boolean {
    return this.#usersByResource.size === 0;
  }

  record(caller: number, { reads, writes, potentialWrites }: Footprint): void {
    for (const name of [...reads, ...writes, ...potentialWrites]) {
      const users = this.#usersByResource.get(name) ?? { allCallers: new Set(), writers: new Set() };
      this.#usersByResource.set(name, users);
      users.allCallers.add(caller);
      if (writes.has(name)) users.writers.add(caller);
      users.mayBeWritten ||= potentialWrites.has(name);
    }
  }

  /** Whether no other caller has been seen to conflict with this step. */
  isUncontended(caller: number, { reads, writes, conflictsWithAll }: Footprint): boolean {
    if (conflictsWithAll || this.#usersByResource.has(ALL_KEYS_RESOURCE)) return false;
    const isOnlyOne = (callers: ReadonlySet<number> | undefined) =>
      [...(callers ?? [])].every((each) => each === caller);
    return (
      [...reads].every((name) => isOnlyOne(this.#usersByResource.get(name)?.writers)) &&
      [...writes].every((name) => isOnlyOne(this.#usersByResource.get(name)?.allCallers))
    );
  }

  /** The resources that one caller may write and another one uses. */
  get contendedResources(): readonly string[] {
    return this.#list(
      (users, name) => name === ALL_KEYS_RESOURCE || (users.mayBeWritten && users.allCallers.size > 1),
    );
  }

  resourcesUsedBy(caller: number): readonly string[] {
    return this.#list(({ allCallers }) => allCallers.has(caller));
  }

  #list(accepts: (users: ResourceUsers, name: string) => unknown): readonly string[] {
    return [...this.#usersByResource].flatMap(([name, users]) =>
      accepts(users, name) ? name.replace(/^0 /, '') : [],
    );
  }
}
