/** ACL LOAD and ACL SAVE, which read and write the ACL file of a server started with `aclfile`. */
import { ErrorReply, OK } from '../../../base/reply.ts';
import { rewordForProduct } from '../../compat/valkey-messages.ts';
import { command } from '../../core/run/handler.ts';
import { adminSpec } from './base-spec.ts';
import { applyUserToSession, disconnectDeletedUser } from './user.ts';

const NO_FILE = new ErrorReply(
  'ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users in the Redis configuration.',
);
const NOT_SAVED = new ErrorReply(
  'ERR There was an error trying to save the ACLs. Please check the server logs for more information',
);

export const load = command(
  { ...adminSpec, name: 'load', summary: 'Reloads the users from the ACL file.', arity: 2, syntax: '' },
  (ctx) => {
    const { files, users, clients } = ctx.server;
    const { sessions } = clients;
    if (files?.loadUsers === undefined) throw rewordForProduct(ctx.compat, NO_FILE);
    const problem = files.loadUsers();
    if (problem !== undefined) throw new ErrorReply(`ERR ${problem}`);
    for (const session of [...sessions.values()]) {
      if (session.user === undefined) continue;
      const user = users.find(session.user.name);
      const isKept = user === users.default || ctx.compat.keepsClientsOnAclLoad;
      if (user !== undefined && isKept) applyUserToSession(ctx, session, user);
      else disconnectDeletedUser(ctx, session);
    }
    return OK;
  },
);

export const save = command(
  { ...adminSpec, name: 'save', summary: 'Writes the users to the ACL file.', arity: 2, syntax: '' },
  ({ server }) => {
    if (server.files?.saveUsers === undefined) throw rewordForProduct(server.compat, NO_FILE);
    try {
      server.files.saveUsers();
    } catch (error) {
      server.log.write('warning', `Could not save the ACL file: ${(error as Error).message}`);
      throw NOT_SAVED;
    }
    return OK;
  },
);
