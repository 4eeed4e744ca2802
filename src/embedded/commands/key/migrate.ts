/** MIGRATE: moves keys to another server. No other command runs until that server has replied. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../base/reply.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { createAsyncCommand } from '../../core/command/async-command.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { keyAt, keysAfterKeyword } from '../../core/command/key-spec.ts';
import type { Outcome } from '../../core/command/outcome.ts';
import { argPositionsAfterOption } from '../../core/observe/redaction.ts';
import { type RemoteCall, RemoteFailure, type RemoteServer } from '../../core/port/remote-call.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';

const NO_KEY = new Status(bytes('NOKEY'));
const KEY_AND_KEYS = new ErrorReply(
  'ERR When using MIGRATE KEYS option, the key argument must be set to the empty string',
);
const CANNOT_BLOCK_HERE = new ErrorReply(
  'ERR MIGRATE waits for another server, so it cannot run in a script or a synchronous call. Send it from a client.',
);

const DEFAULT_TIMEOUT_MS = 1000;
const FIRST_OPTION_INDEX = 6;

interface MigrateOptions {
  readonly server: RemoteServer;
  readonly db: number;
  readonly keys: readonly ByteString[];
  readonly auth: readonly ByteString[] | undefined;
  readonly isCopy: boolean;
  readonly replaces: boolean;
}

export const migrate = command(
  {
    name: 'migrate',
    summary: 'Moves keys to another server.',
    since: '2.6.0',
    group: 'generic',
    complexity: 'For each key, the cost of DUMP and DEL on this server plus RESTORE on the target',
    arity: -6,
    flags: 'write movablekeys',
    acl: 'keyspace write slow dangerous',
    keys: [
      { ...keyAt(3, 'RW ACCESS DELETE'), appliesTo: (argv) => argv[3] !== '' },
      keysAfterKeyword('KEYS', -2, { lastKey: -1, step: 1, limit: 0 }, 'RW ACCESS DELETE INCOMPLETE'),
    ],
    tips: ['nondeterministic_output'],
    secretsIn: (argv) => [
      ...argPositionsAfterOption('AUTH', 1, argv, 6),
      ...argPositionsAfterOption('AUTH2', 2, argv, 6),
    ],
    syntax:
      'host port key_or_empty_string(key|empty_string="") destination-db timeout<integer> [COPY +3.0.0] [REPLACE +3.0.0] [authentication([AUTH password +4.0.7]|[AUTH2 username_password(username password) +6.0.0])] [KEYS key@1 ... +3.0.6]',
  },
  (ctx, argv) => {
    const options = readOptions(argv);
    const keys = options.keys.filter((key) => ctx.db.lookUpForRead(key) !== undefined);
    if (keys.length === 0) return NO_KEY;
    const { callRemote } = ctx.server;
    if (callRemote === undefined || ctx.inScript || !ctx.session.mayBlock) throw CANNOT_BLOCK_HERE;
    return sendKeys(ctx, callRemote, { ...options, keys });
  },
);

/** @throws ErrorReply for invalid arguments */
function readOptions(argv: Argv<-6>): MigrateOptions {
  let isCopy = false;
  let replaces = false;
  let auth: readonly ByteString[] | undefined;
  let keys: readonly ByteString[] = [argv[3]];
  for (let i = FIRST_OPTION_INDEX; i < argv.length; i++) {
    const argument = arg(argv, i);
    if (isKeyword(argument, 'COPY')) isCopy = true;
    else if (isKeyword(argument, 'REPLACE')) replaces = true;
    else if (isKeyword(argument, 'AUTH') && i + 1 < argv.length) auth = [arg(argv, ++i)];
    else if (isKeyword(argument, 'AUTH2') && i + 2 < argv.length) auth = [arg(argv, ++i), arg(argv, ++i)];
    else if (isKeyword(argument, 'KEYS')) {
      if (argv[3] !== '') throw KEY_AND_KEYS;
      keys = argv.slice(i + 1);
      break;
    } else throw SYNTAX_ERROR;
  }
  const timeoutMs = integerArg(argv[5]);
  const db = integerArg(argv[4]);
  const server = {
    host: argv[1],
    port: Number(argv[2]) || 0,
    timeoutMs: timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS,
  };
  return { server, db, keys, auth, isCopy, replaces };
}

/** Sends the keys. The command finishes when the target replies, and other clients wait until then. */
function sendKeys(ctx: Context, callRemote: RemoteCall, options: MigrateOptions): Outcome {
  const introduction = [
    ...(options.auth === undefined ? [] : [[bytes('AUTH'), ...options.auth]]),
    [bytes('SELECT'), bytes(String(options.db))],
  ];
  const requests = options.keys.map((key) => buildRestoreArgv(ctx, key, options.replaces));
  const ready = callRemote(options.server, [...introduction, ...requests])
    .then((replies) => () => finishMigration(ctx, options, replies))
    .catch((error: unknown) => () => toErrorReply(error));
  return createAsyncCommand('migrate', ctx.world.monotonicMs(), ready);
}

function buildRestoreArgv(ctx: Context, key: ByteString, replaces: boolean): readonly ByteString[] {
  const { server, db } = ctx;
  const value = db.peek(key);
  if (server.serializer === undefined || value === undefined)
    throw new Error('this engine has no serializer');
  const expiresAtMs = db.expiryOf(key);
  const ttlMs = expiresAtMs === undefined ? 0 : Math.max(1, expiresAtMs - ctx.nowMs());
  const name = server.cluster === undefined ? 'RESTORE' : 'RESTORE-ASKING';
  const restoreArgv = [bytes(name), key, bytes(String(ttlMs)), server.serializer.dump(value)];
  return replaces ? [...restoreArgv, bytes('REPLACE')] : restoreArgv;
}

/** Deletes the keys that the target restored successfully. If AUTH or SELECT failed, none are deleted. */
function finishMigration(ctx: Context, { keys, isCopy }: MigrateOptions, replies: readonly Reply[]): Reply {
  const introduction = replies.slice(0, replies.length - keys.length);
  const restored = replies.slice(introduction.length);
  const problem = introduction.find(isError) ?? restored.find(isError);
  const moved = introduction.some(isError) ? [] : keys.filter((_, index) => !isError(restored[index]));
  if (!isCopy && moved.length > 0) {
    for (const key of moved) {
      ctx.db.delete(key);
      ctx.recordWrite('g', 'del', key);
    }
    ctx.propagateArgv(['DEL', ...moved]);
  }
  if (problem === undefined) return OK;
  return new ErrorReply(`ERR Target instance replied with error: ${(problem as ErrorReply).text}`);
}

function isError(reply: Reply | undefined): boolean {
  return reply instanceof ErrorReply;
}

function toErrorReply(error: unknown): ErrorReply {
  if (!(error instanceof RemoteFailure)) throw error;
  return new ErrorReply(`IOERR error or timeout ${error.stage} to target instance`);
}
