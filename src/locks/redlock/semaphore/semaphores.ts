/** The semaphores that one Redlock is using. Each is forgotten once nobody waits for it. */
import type { WaiterServices } from '../wait/waiter.ts';
import { PermitQueue } from './permit-queue.ts';

export class Semaphores {
  readonly #services: WaiterServices;
  readonly #queues = new Map<string, PermitQueue>();
  #lastTicket = 0;

  constructor(services: WaiterServices) {
    this.#services = services;
  }

  queueOf(resource: string, permits: number): PermitQueue {
    const name = `${permits} ${resource}`;
    const onIdle = () => this.#queues.get(name) === queue && this.#queues.delete(name);
    const queue: PermitQueue =
      this.#queues.get(name) ?? new PermitQueue(this.#services, { resource, permits, onIdle });
    this.#queues.set(name, queue);
    return queue;
  }

  /** Returns a caller's rank in a queue: the time of its call, made unique within this client. */
  nextTicket(): number {
    this.#lastTicket = Math.max(this.#lastTicket + 1, this.#services.context.settings.world.nowMicros());
    return this.#lastTicket;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#queues.values()].map((queue) => queue.close()));
  }
}
