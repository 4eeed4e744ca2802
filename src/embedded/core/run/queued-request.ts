/** Queues the requests sent between MULTI and EXEC. */
import type { ByteString } from '../../../base/bytes.ts';
import { QUEUED, type Reply } from '../../../base/reply.ts';
import type { MemoryGuard } from '../../keyspace/usage/memory-guard.ts';
import { ARGUMENT_OVERHEAD_BYTES } from '../client/client-size.ts';
import type { Session } from '../client/session.ts';
import { type Argv, type Command, FLAGS } from '../command/command.ts';

export function queueRequest(session: Session, command: Command, argv: readonly ByteString[]): Reply {
  const { transaction } = session;
  if (transaction !== undefined) {
    transaction.queue.push({ command, argv: argv as Argv });
    for (let i = 0; i < argv.length; i++)
      transaction.queuedBytes += argv[i]!.length + ARGUMENT_OVERHEAD_BYTES;
  }
  return QUEUED;
}

/**
 * Whether EXEC may run, as far as memory is concerned. False only if memory is full and a queued command has the
 * denyoom flag.
 */
export function hasMemoryForExec(memory: MemoryGuard, { transaction }: Session): boolean {
  const grows = transaction?.queue.some(({ command }) => (command.mask & FLAGS.denyoom) !== 0);
  return grows !== true || transaction?.hasQueueError === true || memory.tryReserveForRequest([]);
}
