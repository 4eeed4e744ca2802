/** Records large requests and replies for COMMANDLOG. The commands of a transaction are recorded individually. */
import type { ByteString } from '../../base/bytes.ts';
import type { Reply } from '../../base/reply.ts';
import type { Session, Transaction } from '../core/client/session.ts';
import type { Command } from '../core/command/command.ts';
import type { Core } from '../core/core.ts';
import { withoutSecrets } from '../core/observe/redaction.ts';
import { ReplyWriter } from '../wire/encoder.ts';

export interface MeasuredCall {
  readonly command: Command;
  readonly argv: readonly ByteString[];
  readonly reply: Reply | undefined;
  /** The transaction that the client was in before this command. */
  readonly transaction: Transaction | undefined;
  readonly requestBytes: number;
  readonly replyBytes: number;
}

export function recordSizes(core: Core, session: Session, call: MeasuredCall): void {
  const { command, argv, reply, transaction, requestBytes, replyBytes } = call;
  if (command.name !== 'exec') {
    logCallIfLarge(core, session, { command, argv }, { requestBytes, replyBytes });
    return;
  }
  if (transaction === undefined || !Array.isArray(reply)) return;
  const writer = new ReplyWriter({ shortens: core.compat.shortensDoubles });
  // Each command's reply size is cumulative: the array header plus all replies up to and including its own.
  let written = `*${reply.length}\r\n`.length;
  for (const [i, queued] of transaction.queue.entries()) {
    writer.reset();
    writer.write(reply[i] as Reply, session.resp);
    written += writer.length;
    logCallIfLarge(core, session, queued, { requestBytes, replyBytes: written });
  }
}

function logCallIfLarge(
  { observer, world }: Core,
  { peer, name }: Session,
  { command, argv }: Pick<MeasuredCall, 'command' | 'argv'>,
  { requestBytes, replyBytes }: Pick<MeasuredCall, 'requestBytes' | 'replyBytes'>,
): void {
  const amounts = [
    [observer.logs['large-request'], requestBytes],
    [observer.logs['large-reply'], replyBytes],
  ] as const;
  for (const [log, microsOrBytes] of amounts)
    if (microsOrBytes >= log.threshold)
      log.add({
        atMs: world.nowMs(),
        addr: peer.describe().addr,
        clientName: name,
        argv: withoutSecrets(command, argv),
        microsOrBytes,
      });
}
