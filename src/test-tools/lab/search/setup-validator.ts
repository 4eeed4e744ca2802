/**
 * Detects searches that didn't really test the library. With a misconfigured adapter, a library would pass almost
 * everything, because it never acquires a lock or the lab can't see its keys.
 */
import type { History } from '../history/history.ts';

export class SetupValidator {
  readonly #library: string;
  #runCount = 0;
  #grantCount = 0;
  #firstError: string | undefined;
  /** A resource name that the adapter's `readLock` returned, although no client requested that resource. */
  #unrequestedResource: string | undefined;
  /** Whether `readLock` has returned any resource that a client did request. */
  #hasSeenRequestedResource = false;
  /** The number of runs with more than one instance in which at least one lock key was seen. */
  #multiInstanceRunCount = 0;
  /** Whether any run had lock keys on more than one instance. */
  #sawKeysOnSeveralInstances = false;

  constructor(library: string) {
    this.#library = library;
  }

  addRun({ header, events }: History): void {
    this.#runCount++;
    const asked = new Set<string>();
    const instances = new Set<string>();
    for (const event of events) {
      if (event.kind === 'acquire') for (const name of event.resources ?? [event.resource]) asked.add(name);
      else if (event.kind === 'granted') this.#grantCount++;
      else if (event.kind === 'failed') this.#firstError ??= event.error;
      else if (event.kind !== 'key-granted') continue;
      else if (asked.has(event.key)) instances.add(event.instance);
      else this.#unrequestedResource ??= event.key;
    }
    if (instances.size > 0) this.#hasSeenRequestedResource = true;
    if (instances.size > 0 && header.instances.length > 1) this.#multiInstanceRunCount++;
    if (instances.size > 1) this.#sawKeysOnSeveralInstances = true;
  }

  /** Names what wasn't checked although the setup works. A library may store its locks where `readLock` can't see them. */
  get warning(): string | undefined {
    if (this.#hasSeenRequestedResource || this.problemDescription !== undefined) return undefined;
    return `The readLock function for ${this.#library} didn't recognise any key as a lock, so the guarantees that compare a lock with its keys, such as \`deadline\`, weren't checked.`;
  }

  /** Describes the setup problem and its fix, or is undefined if there is none. */
  get problemDescription(): string | undefined {
    const library = this.#library;
    if (this.#grantCount === 0) {
      const why = this.#firstError === undefined ? '' : ` The first error was: ${this.#firstError}`;
      return `${library} never acquired a lock in ${this.#runCount} runs, so no guarantee was tested.${why}`;
    }
    if (this.#unrequestedResource !== undefined && !this.#hasSeenRequestedResource)
      return `The readLock function for ${library} returned the resource '${this.#unrequestedResource}', which no client requested. Make it strip what the library adds to the name, such as a prefix.`;
    if (this.#multiInstanceRunCount > 0 && !this.#sawKeysOnSeveralInstances)
      return `${library} was given several servers but only used one. If it is designed for a single server, pass the option space: { instances: [1] }`;
    return undefined;
  }
}
