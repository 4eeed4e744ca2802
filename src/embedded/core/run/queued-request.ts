/** Queues the requests sent between MULTI and EXEC. */
import type { ByteString } from '../../../base/bytes.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { QUEUED, type Reply } from '../../../base/reply.ts';
import { ARGUMENT_OVERHEAD_BYTES } from '../client/client-size.ts';
import type { Session, Transaction } from '../client/session.ts';
import { type Argv, type Command, FLAGS } from '../command/command.ts';
import { requestFlagsOf } from './request-flags.ts';
import type { Server } from './server.ts';

export function queueRequest(
  server: Server,
  session: Session,
  command: Command,
  argv: readonly ByteString[],
): Reply {
  const { transaction } = session;
  if (transaction !== undefined) {
    const mask = requestFlagsOf(server, { command, argv: argv as Argv });
    transaction.queue.push({ command, argv: argv as Argv, mask });
    if (command.name === 'select') rememberSelectedDb(server, transaction, argv[1]!);
    for (let i = 0; i < argv.length; i++)
      transaction.queuedBytes += argv[i]!.length + ARGUMENT_OVERHEAD_BYTES;
  }
  return QUEUED;
}

/** An invalid index is ignored, because that SELECT will fail. */
function rememberSelectedDb({ keyspace }: Server, transaction: Transaction, index: ByteString): void {
  const db = keyspace.databases[Number(parseInt64(index))];
  if (db !== undefined) transaction.selectedDb = db;
}

/**
 * Whether EXEC may run, as far as memory is concerned. False only if memory is full and a queued command has the
 * denyoom flag.
 */
export function hasMemoryForExec({ memory }: Server, { transaction }: Session): boolean {
  const grows = transaction?.queue.some(({ mask }) => (mask & FLAGS.denyoom) !== 0);
  return grows !== true || transaction?.hasQueueError === true || memory.tryReserveForRequest([]);
}
