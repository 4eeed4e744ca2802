/** Works out whose keys a history contains. An adapter may recognise a lock's writers but not its readers, or the reverse. */
import type { EventOf, LabEvent } from '../../history/event.ts';

export class WatchedKeys {
  readonly #resourcesWithWriterKey = new Set<string>();
  readonly #resourcesWithReaderKey = new Set<string>();

  constructor(events: readonly LabEvent[]) {
    const readerCalls = new Set<string>();
    for (const event of events)
      if (event.kind === 'acquire' && event.mode === 'shared') readerCalls.add(`${event.client}/${event.op}`);
    for (const event of events) {
      if (event.kind !== 'key-granted' && event.kind !== 'key-extended') continue;
      const isReader = readerCalls.has(event.owner);
      (isReader ? this.#resourcesWithReaderKey : this.#resourcesWithWriterKey).add(event.key);
    }
  }

  /** Whether the history contains a key for this resource and mode. If not, a missing key may just be invisible. */
  includes({ resource, mode }: Pick<EventOf<'acquire'>, 'resource' | 'mode'>): boolean {
    return (mode === 'shared' ? this.#resourcesWithReaderKey : this.#resourcesWithWriterKey).has(resource);
  }
}
