/** ACL WHOAMI, CAT, GENPASS, LOG, DRYRUN. */
import { bytes } from '../../../base/bytes.ts';
import { subcommandSyntaxError } from '../../../base/error-reply.ts';
import { Double, ErrorReply, MapReply, OK, type Reply } from '../../../base/reply.ts';
import { findDenial } from '../../core/acl/access.ts';
import type { DenialLogEntry } from '../../core/acl/denial-log.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { CATEGORIES } from '../../core/command/category.ts';
import { arg, fitsArity } from '../../core/command/command.ts';
import { resolveSubcommand } from '../../core/command/request.ts';
import { command } from '../../core/run/handler.ts';
import { adminSpec, unrestrictedSpec } from './base-spec.ts';

const MAX_GENPASS_BITS = 4096;
const BITS_OUT_OF_RANGE = new ErrorReply(
  `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${MAX_GENPASS_BITS}`,
);
/** How many entries ACL LOG returns without a count. */
const DEFAULT_LOG_COUNT = 10;

export const whoami = command(
  {
    ...unrestrictedSpec,
    name: 'whoami',
    summary: 'Returns the user that this connection is authenticated as.',
    arity: 2,
    syntax: '',
  },
  ({ session }) => session.userName,
);

export const cat = command(
  {
    ...unrestrictedSpec,
    name: 'cat',
    summary: 'Returns the command categories, or the commands in one category.',
    arity: -2,
    syntax: '[categoryname]',
  },
  ({ server }, argv) => {
    if (argv.length > 3) throw subcommandSyntaxError('acl', argv[1]);
    if (argv.length === 2)
      return CATEGORIES.flatMap((name) =>
        name === 'string' && server.compat.listsArrayCategory ? [name, 'array'] : name,
      ).map(bytes);
    const category = arg(argv, 2).toLowerCase();
    const found = server.commands.categories.byCategory.get(category);
    if (found === undefined) throw new ErrorReply(`ERR Unknown category '${arg(argv, 2).slice(0, 128)}'`);
    return found.map(({ fullName }) => bytes(fullName));
  },
);

export const genpass = command(
  {
    ...unrestrictedSpec,
    name: 'genpass',
    summary: 'Generates a secure random password.',
    arity: -2,
    syntax: '[bits]',
  },
  ({ world }, argv) => {
    if (argv.length > 3) throw subcommandSyntaxError('acl', argv[1]);
    const bits = argv.length === 3 ? integerArg(arg(argv, 2)) : 256;
    if (bits <= 0 || bits > MAX_GENPASS_BITS) throw BITS_OUT_OF_RANGE;
    const digits = Math.ceil(bits / 4);
    return bytes(world.randomName(Math.ceil(digits / 2)).slice(0, digits));
  },
);

export const log = command(
  {
    ...adminSpec,
    name: 'log',
    summary: 'Returns recently denied requests, or clears that log.',
    arity: -2,
    syntax: '[operation(count|RESET)]',
  },
  ({ server }, argv) => {
    if (argv.length > 3) throw subcommandSyntaxError('acl', argv[1]);
    const { users } = server;
    if (argv.length === 3 && isKeyword(argv[2], 'RESET')) {
      users.log.clear();
      return OK;
    }
    const count = argv.length === 3 ? Math.max(0, integerArg(arg(argv, 2))) : DEFAULT_LOG_COUNT;
    const { numbersDenials } = server.compat;
    return users.log.entries
      .slice(0, count)
      .map(
        (entry) =>
          new MapReply([
            ...logEntryFields(entry, server.keyspace.nowMs()),
            ...(numbersDenials ? idAndTimestampFields(entry) : []),
          ]),
      );
  },
);

function logEntryFields(entry: DenialLogEntry, nowMs: number): readonly Reply[] {
  return [
    bytes('count'),
    entry.count,
    bytes('reason'),
    bytes(entry.reason),
    bytes('context'),
    bytes(entry.context),
    bytes('object'),
    entry.object,
    bytes('username'),
    entry.username,
    bytes('age-seconds'),
    new Double((nowMs - entry.atMs) / 1000),
    bytes('client-info'),
    entry.client,
  ];
}

function idAndTimestampFields({ id, firstDeniedAtMs, atMs }: DenialLogEntry): readonly Reply[] {
  return [
    [bytes('entry-id'), id],
    [bytes('timestamp-created'), firstDeniedAtMs],
    [bytes('timestamp-last-updated'), atMs],
  ].flat();
}

export const dryrun = command(
  {
    ...adminSpec,
    name: 'dryrun',
    summary: 'Checks whether a user may run a command, without running it.',
    since: '7.0.0',
    arity: -4,
    syntax: 'username command [arg ...]',
  },
  ({ server, session }, argv) => {
    const user = server.users.find(argv[2]);
    if (user === undefined) throw new ErrorReply(`ERR User '${argv[2]}' not found`);
    const request = argv.slice(3);
    const found = server.commands.find(arg(request, 0));
    const asked = found === undefined ? undefined : resolveSubcommand(found, request);
    if (asked === undefined) throw new ErrorReply(`ERR Command '${argv[3]}' not found`);
    if (!fitsArity(asked.arity, request.length))
      throw new ErrorReply(`ERR wrong number of arguments for '${asked.fullName}' command`);
    const denial = findDenial(user, asked, { argv: request, db: session.db });
    if (denial === undefined) return OK;
    const who = server.compat.namesDeniedUser ? `User ${user.name}` : 'This user';
    if (denial.reason === 'database')
      return bytes(`${who} has no permissions to access database ${arg(request, denial.argIndex)}`);
    return bytes(
      denial.reason === 'command'
        ? `${who} has no permissions to run the '${asked.fullName}' command`
        : `${who} has no permissions to access the '${arg(request, denial.argIndex)}' ${denial.reason}`,
    );
  },
);
