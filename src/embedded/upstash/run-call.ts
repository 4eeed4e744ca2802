/** Runs the commands of a REST request on a Redis connection, and builds the response. */

import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { CommandTable } from '../core/command/command-table.ts';
import { createInternalRequest, type SendCommands, type Translation, translateCommand } from './dialect.ts';
import type { RestCall } from './request.ts';
import { BatchResponse, commandResponse, type RestResponse } from './response.ts';

const MULTI = createInternalRequest('MULTI');
const EXEC = createInternalRequest('EXEC');

export async function runCall(
  call: Exclude<RestCall, { kind: 'stream' }>,
  send: SendCommands,
  table?: CommandTable,
): Promise<RestResponse> {
  const { kind, commands, format } = call;
  const translated = Array.from(commands, (command) => translateCommand(command, table));
  const runnable = translated.filter((each): each is Translation => !(each instanceof ErrorReply));
  const requests = runnable.map(({ argv }) => argv);
  const results = await (kind === 'multi-exec'
    ? (translated.find(isError) ?? runTransaction(requests, send))
    : send(requests));
  if (results instanceof ErrorReply) return commandResponse(results, format);
  const replies: Reply[] = [];
  let next = 0;
  for (const each of translated) {
    const reply = isError(each) ? each : (results[next++] ?? null);
    replies.push(isError(each) || isError(reply) || !each.finish ? reply : await each.finish(reply, send));
  }
  if (kind === 'command') return commandResponse(replies[0] ?? null, format);
  const response = new BatchResponse(format);
  for (const reply of replies) response.add(reply);
  return response.finish();
}

/**
 * Runs requests in MULTI/EXEC. If the transaction is discarded, returns the first error, which gives the reason that
 * EXECABORT omits.
 */
async function runTransaction(
  requests: Parameters<SendCommands>[0],
  send: SendCommands,
): Promise<readonly Reply[] | ErrorReply> {
  const replies = await send([MULTI, ...requests, EXEC]);
  return replies.find(isError) ?? (replies.at(-1) as readonly Reply[]);
}

function isError(value: unknown): value is ErrorReply {
  return value instanceof ErrorReply;
}
