/** Commands that save the data: SAVE, BGSAVE, LASTSAVE and BGREWRITEAOF. */
import { bytes } from '../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../base/error-reply.ts';
import { ErrorReply, OK, Status } from '../../base/reply.ts';
import { isKeyword } from '../core/command/argument.ts';
import type { Command, CommandSpec } from '../core/command/command.ts';
import type { Persistence } from '../core/port/persistence.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';

const BGSAVE_STARTED = new Status(bytes('Background saving started'));
const BGSAVE_SCHEDULED = new Status(bytes('Background saving scheduled'));
const BGSAVE_CANCELLED_REPLIES = {
  ended: new Status(bytes('Background saving cancelled')),
  unscheduled: new Status(bytes('Scheduled background saving cancelled')),
} as const;
const NOTHING_TO_CANCEL = new ErrorReply('ERR Background saving is currently not in progress or scheduled');
const REWRITE_STARTED = new Status(bytes('Background append only file rewriting started'));
const REWRITE_SCHEDULED = new Status(bytes('Background append only file rewriting scheduled'));

const baseSpec = {
  group: 'server',
  since: '1.0.0',
  acl: 'admin slow dangerous',
} as const satisfies Partial<CommandSpec>;

function persistenceOf({ server }: Context): Persistence {
  const persistence = server.persistence.get();
  if (persistence === undefined) throw new Error('this engine has no persistence');
  return persistence;
}

const save = command(
  {
    ...baseSpec,
    name: 'save',
    summary: 'Writes an RDB snapshot, blocking other commands until it is done.',
    complexity: 'O(n) where n is the number of keys',
    arity: 1,
    flags: 'admin noscript no_async_loading no_multi',
    syntax: '',
  },
  (ctx) => {
    persistenceOf(ctx).save();
    return OK;
  },
);

const bgsave = command(
  {
    ...baseSpec,
    name: 'bgsave',
    summary: 'Writes an RDB snapshot in the background.',
    complexity: 'O(1)',
    arity: -1,
    flags: 'admin noscript no_async_loading',
    syntax: '[SCHEDULE +3.2.2] [CANCEL valkey+8.1.0]',
  },
  (ctx, argv) => {
    if (argv.length === 2 && isKeyword(argv[1], 'CANCEL') && ctx.compat.cancelsSaves) {
      const outcome = persistenceOf(ctx).cancelSave();
      if (outcome === undefined) throw NOTHING_TO_CANCEL;
      return BGSAVE_CANCELLED_REPLIES[outcome];
    }
    const hasOption = argv.length > 1;
    if (hasOption && (argv.length > 2 || !isKeyword(argv[1], 'SCHEDULE'))) throw SYNTAX_ERROR;
    const schedules = ctx.session.lastCommand === 'exec';
    const outcome = persistenceOf(ctx).saveInBackground({ schedules, isPatient: hasOption });
    return outcome === 'started' ? BGSAVE_STARTED : BGSAVE_SCHEDULED;
  },
);

const bgrewriteaof = command(
  {
    ...baseSpec,
    name: 'bgrewriteaof',
    summary: 'Rewrites the AOF in the background to make it smaller.',
    complexity: 'O(1)',
    arity: 1,
    flags: 'admin noscript no_async_loading',
    syntax: '',
  },
  (ctx) => {
    const schedules = ctx.session.lastCommand === 'exec';
    return persistenceOf(ctx).rewriteAof({ schedules }) === 'started' ? REWRITE_STARTED : REWRITE_SCHEDULED;
  },
);

const lastsave = command(
  {
    ...baseSpec,
    name: 'lastsave',
    summary: 'Returns the time of the last snapshot, in Unix seconds.',
    complexity: 'O(1)',
    arity: 1,
    flags: 'loading stale fast',
    acl: 'admin fast dangerous',
    tips: ['nondeterministic_output'],
    syntax: '',
  },
  (ctx) => persistenceOf(ctx).lastSaveAtSeconds,
);

export const persistenceCommands: readonly Command[] = [save, bgsave, lastsave, bgrewriteaof];
