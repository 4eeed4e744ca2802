/** Takes, renews or gives up a waiter's place in the queues of a fair lock. */

import source from '../../../../lua/locks/queue.lua';
import { type Answer, findNumber } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const QUEUE = {
  name: 'queue',
  source,
  head: 'head',
  callArgs: ['publish'],
  keys: ['by_ticket', 'by_deadline'],
  args: ['count', 'waiter', 'ticket', 'life_ms', 'action'],
} as const;

/** A waiter leaves after acquiring the lock. One that gives up also notifies the others. */
export type QueueAction = 'stay' | 'leave' | 'give-up';

export interface Place {
  readonly kind: 'place';
  /** The largest number of waiters that are ahead of this one in any of its queues. */
  readonly aheadCount: number;
  readonly ticket: number;
}

/** The ticket is 0 until the waiter has got one. */
export function queueRequest(
  queues: readonly { readonly queueKey: string; readonly livenessKey: string }[],
  action: QueueAction,
  { waiter, ticket, lifeMs }: { readonly waiter: string; readonly ticket: number; readonly lifeMs: number },
): Request<Place | { kind: 'left' }> {
  return {
    script: QUEUE,
    keys: queues.flatMap((each) =>
      encodeArgs(QUEUE.keys, { by_ticket: each.queueKey, by_deadline: each.livenessKey }),
    ),
    args: encodeArgs(QUEUE.args, {
      count: queues.length,
      waiter,
      ticket: ticket > 0 ? ticket : 'new',
      life_ms: lifeMs,
      action,
    }),
    parse: (answer) => (answer[0] === 'left' ? { kind: 'left' } : parsePlace(answer)),
  };
}

function parsePlace(answer: Answer): Place | undefined {
  const [aheadCount, ticket] = [findNumber(answer, 'ahead'), findNumber(answer, 'ticket')];
  return answer[0] === 'place' && aheadCount >= 0 && ticket >= 0
    ? { kind: 'place', aheadCount, ticket }
    : undefined;
}
