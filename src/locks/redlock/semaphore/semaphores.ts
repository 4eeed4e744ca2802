/** The semaphores that one Redlock is using. Each is forgotten once nobody waits for it. */
import type { WaiterServices } from '../wait/waiter.ts';
import { PermitQueue } from './permit-queue.ts';

/** Tickets that are further ahead of the clock show that it has been set back. They would always be last in the queue. */
const MAX_TICKET_LEAD_MICROS = 1_000_000;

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
    const now = this.#services.context.settings.world.nowMicros();
    this.#lastTicket =
      this.#lastTicket > now + MAX_TICKET_LEAD_MICROS ? now : Math.max(this.#lastTicket + 1, now);
    return this.#lastTicket;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#queues.values()].map((queue) => queue.close()));
  }
}
