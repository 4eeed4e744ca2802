/** The filters that CLIENT KILL, and in Valkey also CLIENT LIST, use to select connections. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { clientTypeOf, flagLetters, parseClientType } from '../../core/client/client-line.ts';
import type { Session } from '../../core/client/session.ts';
import { integerArg } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import type { Server } from '../../core/run/server.ts';

export const ID_NOT_POSITIVE = new ErrorReply('ERR client-id should be greater than 0');

export type Condition = (session: Session) => boolean;

export interface ClientFilters {
  readonly conditions: readonly Condition[];
  /** The value of SKIPME, if it was given. */
  readonly skipsCaller?: boolean;
}

type FilterParser = (server: Server, value: ByteString) => Condition;

/** The letters that CLIENT LIST can show as flags. */
const FLAG_LETTERS = 'OSMPxbtRBdcurUAeTIiEN';

const typeFilter: FilterParser = ({ compat }, value) => {
  const isPrimary = compat.killsSeveralIds && value.toLowerCase() === 'primary';
  const type = isPrimary ? 'master' : parseClientType(value);
  return (session) => clientTypeOf(session) === type;
};

const userFilter: FilterParser = ({ users }, value) => {
  if (users.find(value) === undefined) throw new ErrorReply(`ERR No such user '${value}'`);
  return (session) => session.userName === value && session.authenticated && !session.isMaster;
};

/** The CLIENT KILL filters that all versions support. */
const BASE_FILTERS: Readonly<Record<string, FilterParser>> = {
  TYPE: typeFilter,
  USER: userFilter,
  ADDR: (_core, value) => (session) => session.peer.describe().addr === value,
  LADDR: (_core, value) => (session) => session.peer.describe().laddr === value,
};

/** Creates a filter on a name. An empty value matches nothing, not even unnamed clients. */
function nameFilter(nameOf: (session: Session) => ByteString): FilterParser {
  return (_core, value) => (session) => value !== '' && nameOf(session) === value;
}

/** The filters added in Valkey 9. */
const VALKEY_9_FILTERS: Readonly<Record<string, FilterParser>> = {
  NAME: nameFilter(({ name }) => name),
  'LIB-NAME': nameFilter(({ libraryName }) => libraryName),
  'LIB-VER': nameFilter(({ libraryVersion }) => libraryVersion),
  IP: (_core, value) => (session) => session.peer.describe().addr.replace(/:\d+$/, '') === value,
  FLAGS: (_core, value) => {
    if ([...value].some((letter) => !FLAG_LETTERS.includes(letter)))
      throw new ErrorReply(`ERR Unknown flags found in the provided filter: ${value}`);
    return (session) => {
      const flags = flagLetters(session, session.peer.describe());
      return [...value].every((letter) => flags.includes(letter));
    };
  },
  CAPA: (_core, value) => {
    if (!/^r*$/.test(value)) throw new ErrorReply(`ERR Unknown capa found in the provided filter: ${value}`);
    return (session) => session.followsRedirects;
  },
  DB: ({ config }, value) => {
    const index = integerArg(value, notInteger('DB'));
    if (index < 0 || index >= config.databases)
      throw new ErrorReply(`ERR DB number should be between 0 and ${config.databases - 1}`);
    return (session) => session.db.index === index;
  },
};

/** The syntax of the Valkey 9 filters and of all negated (NOT-) filters, for COMMAND DOCS. */
export const FILTER_SYNTAX = [
  ...[
    'NAME name',
    'IDLE idle<integer>',
    'FLAGS flags',
    'LIB-NAME lib-name',
    'LIB-VER lib-ver',
    'DB db',
    'CAPA capa',
  ],
  ...[
    'IP ip',
    'NOT-TYPE not-client-type(NORMAL|MASTER|PRIMARY|SLAVE|REPLICA|PUBSUB)',
    'NOT-ID not-client-id<integer> ...',
  ],
  ...[
    'NOT-USER not-username',
    'NOT-ADDR not-addr',
    'NOT-LADDR not-laddr',
    'NOT-NAME not-name',
    'NOT-FLAGS not-flags',
  ],
  ...[
    'NOT-LIB-NAME not-lib-name',
    'NOT-LIB-VER not-lib-ver',
    'NOT-DB not-db<integer>',
    'NOT-CAPA not-capa',
    'NOT-IP not-ip',
  ],
]
  .map((filter) => `[${filter} valkey+9.0.0]`)
  .join(' ');

function notInteger(name: string): ErrorReply {
  return new ErrorReply(`ERR ${name} is not an integer or out of range`);
}

/** Parses all filters in a request. `invalidId` is the error for a non-numeric ID. @throws ErrorReply */
export function readFilters(server: Server, argv: Argv, invalidId: ErrorReply): ClientFilters {
  const conditions: Condition[] = [];
  let skipsCaller: boolean | undefined;
  for (let i = 2; i < argv.length; i += 2) {
    if (i + 1 >= argv.length) throw SYNTAX_ERROR;
    const name = arg(argv, i).toUpperCase();
    const value = arg(argv, i + 1);
    const isOpposite = server.compat.hasExtendedClientFilters && name.startsWith('NOT-');
    const option = isOpposite ? name.slice('NOT-'.length) : name;
    let condition: Condition;
    if (option === 'ID') {
      const ids = readIds(server, argv, i + 1, invalidId);
      i += ids.size - 1;
      condition = ({ id }) => ids.has(id);
    } else if (name === 'SKIPME') {
      skipsCaller = parseYesNo(value);
      continue;
    } else condition = parseCondition(server, option, value, isOpposite);
    conditions.push(isOpposite ? (session) => !condition(session) : condition);
  }
  return { conditions, ...(skipsCaller !== undefined && { skipsCaller }) };
}

/** Parses the argument of ID: a single ID, or in Valkey any number of them. */
function readIds(server: Server, argv: Argv, from: number, invalidId: ErrorReply): ReadonlySet<number> {
  const { killsSeveralIds, rejectsInvalidClientIds } = server.compat;
  const args = [arg(argv, from)];
  while (killsSeveralIds && parseInt64(argv[from + args.length] ?? bytes('')) !== undefined)
    args.push(arg(argv, from + args.length));
  const ids = args.map((argument) =>
    integerArg(argument, rejectsInvalidClientIds ? SYNTAX_ERROR : invalidId),
  );
  if (ids.some((id) => id < 1)) throw ID_NOT_POSITIVE;
  return new Set(ids);
}

function parseCondition(server: Server, option: string, value: ByteString, isOpposite: boolean): Condition {
  const { killsByAge, hasExtendedClientFilters } = server.compat;
  if (option === 'MAXAGE' && killsByAge && !isOpposite) {
    const ms = secondsArg(value, 'maxage') * 1000;
    return (session) => server.keyspace.nowMs() - session.createdAtMs >= ms;
  }
  if (option === 'IDLE' && hasExtendedClientFilters && !isOpposite) {
    const ms = secondsArg(value, 'idle') * 1000;
    return (session) => server.keyspace.nowMs() - session.lastActiveAtMs >= ms;
  }
  const filter = Object.hasOwn(BASE_FILTERS, option)
    ? BASE_FILTERS[option]
    : hasExtendedClientFilters
      ? VALKEY_9_FILTERS[option]
      : undefined;
  if (filter === undefined) throw SYNTAX_ERROR;
  return filter(server, value);
}

function secondsArg(value: ByteString, name: string): number {
  const seconds = integerArg(value, notInteger(name));
  if (seconds < 1) throw new ErrorReply(`ERR ${name} should be greater than 0`);
  return seconds;
}

function parseYesNo(value: ByteString): boolean {
  const argument = value.toUpperCase();
  if (argument !== 'YES' && argument !== 'NO') throw SYNTAX_ERROR;
  return argument === 'YES';
}
