/**
 * Repairs a connection that is in the wrong database. If Redis is running a slow script, it answers the SELECT of a handshake
 * with BUSY. ioredis and iovalkey then stay in database 0, but believe that they have left it.
 */
import { isError } from '../../base/error.ts';
import {
  ClosesOnCommand,
  guardDirectCommands,
  type OpenProbeConnection,
  type Send,
} from '../direct-command.ts';
import type { InternalInstance } from '../internal-instance.ts';
import { selectedDatabaseOf } from './internals.ts';
import { identityOf } from './wrapper.ts';

const CLIENT_INFO = ['client', 'info'];
const PROBED_COMMANDS = [CLIENT_INFO];
/** The replies of a server that may accept the same command a moment later. */
const TEMPORARY_ERROR_PATTERN = /^(?:BUSY|LOADING|MASTERDOWN)\b/;

export function databaseMethodsOf(
  client: object,
  send: Send,
  open: OpenProbeConnection,
): Required<Pick<InternalInstance, 'hasLeftDatabase0' | 'restoreDatabase'>> {
  const sendGuarded = guardDirectCommands(identityOf(client), send, open, PROBED_COMMANDS);
  const wantedDatabase = () => selectedDatabaseOf(client) ?? 0;
  return {
    hasLeftDatabase0: () => wantedDatabase() !== 0,
    restoreDatabase: async () => {
      const info = await sendGuarded(CLIENT_INFO).catch(ignoreRefusal);
      // Without this proof, a SELECT could undo one that the application has sent as a raw command.
      if (String(info).includes(' db=0 '))
        await send(['select', String(wantedDatabase())]).catch(ignoreRefusal);
    },
  };
}

/** A server, an ACL or a proxy that never allows a command must not stop the locks. Any other failure makes them ask again. */
function ignoreRefusal(error: unknown): undefined {
  const isRefusal =
    isError(error) && error.name === 'ReplyError' && !TEMPORARY_ERROR_PATTERN.test(error.message);
  if (isRefusal || error instanceof ClosesOnCommand) return undefined;
  throw error;
}
