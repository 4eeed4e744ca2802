/** DEBUG. Only the subcommands that test suites commonly need are implemented. */
import { type ByteString, bytes, toText } from '../../base/bytes.ts';
import { NO_SUCH_KEY, NOT_POSITIVE, OUT_OF_MEMORY, subcommandSyntaxError } from '../../base/error-reply.ts';
import { ErrorReply, OK, type Reply, Status } from '../../base/reply.ts';
import { isAccessAllowed } from '../core/client/protected-access.ts';
import { boundedArg } from '../core/command/argument.ts';
import { type Argv, arg, type Command } from '../core/command/command.ts';
import { parseMemory } from '../core/parameter/memory-size.ts';
import type { Context } from '../core/run/context.ts';
import { command } from '../core/run/handler.ts';
import { decodeIdleAndFrequency } from '../keyspace/usage/idle-and-frequency.ts';
import { encodingOf } from '../keyspace/value/encoding.ts';
import { BYTES_PER_ELEMENT } from '../keyspace/value/value.ts';
import { datasetDigest, valueDigest } from './debug/digest/dataset.ts';
import { replyOfType } from './debug/protocol.ts';

const MAX_POPULATE_ARG = 2 ** 31;
/** The memory that a new key and its effect need, counted in elements of a collection. */
const KEY_OVERHEAD_ELEMENTS = 4;
const MAX_PACKED_BYTES = 2 ** 32;
const BAD_PACKED_THRESHOLD = new ErrorReply(
  'ERR argument must be a memory value bigger than 1 and smaller than 4gb',
);
const DEBUG_NOT_ALLOWED = new ErrorReply(
  'ERR DEBUG command not allowed. If the enable-debug-command option is set to "local", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.',
);

interface Subcommand {
  /** The number of arguments, including DEBUG itself. -N means at least N. */
  readonly arity: number;
  readonly run: (ctx: Context, argv: Argv) => Reply;
}

const HELP = [
  'DEBUG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CONFIG-REWRITE-FORCE-ALL',
  '    Same as CONFIG REWRITE.',
  'DIGEST',
  '    Show a digest of the whole dataset.',
  'DIGEST-VALUE <key> [<key> ...]',
  '    Show a digest of the value of each key.',
  'ERROR <string>',
  '    Return this error.',
  'JMAP',
  '    Do nothing.',
  'LOADAOF',
  '    Reload the dataset from the AOF.',
  'LOG <message>',
  '    Write a message to the log.',
  'OBJECT <key>',
  '    Show details about the value of a key.',
  'POPULATE <count> [<prefix>] [<size>]',
  '    Create string keys named <prefix>:<number>, or key:<number> by default.',
  'PAUSE-CRON (0|1)',
  '    Pause periodic background tasks.',
  'PROTOCOL <type>',
  '    Return a reply of a type: string, integer, double, bignum, null, array, set, map, attrib, push, verbatim, true,',
  '    false.',
  'QUICKLIST-PACKED-THRESHOLD <size>',
  '    Has no effect, because tidelock does not store lists as quicklist nodes.',
  'RELOAD [MERGE] [NOFLUSH] [NOSAVE]',
  '    Save the dataset and load it again.',
  'REPLICATE <command> [<arg> ...]',
  '    Send a command to the replicas without running it here.',
  'REPLYBUFFER (PEAK-RESET-TIME (NEVER|RESET|<time>)|RESIZING (0|1))',
  '    Has no effect, because tidelock does not resize reply buffers.',
  'SET-ACTIVE-EXPIRE (0|1)',
  '    Turn active expiry on or off.',
  'SET-DISABLE-DENY-SCRIPTS (0|1)',
  '    Allow scripts to call commands that are normally denied to them.',
  'SLEEP <seconds>',
  '    Block the server for a number of seconds.',
  'HELP',
  '    Print this help.',
].map((line) => new Status(bytes(line)));

const SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  sleep: {
    arity: 3,
    run: (_ctx, argv) => {
      sleepSync((Number.parseFloat(arg(argv, 2)) || 0) * 1000);
      return OK;
    },
  },
  'set-active-expire': {
    arity: 3,
    run: (ctx, argv) => {
      ctx.server.expiry.isEnabled = Number.parseInt(arg(argv, 2), 10) !== 0;
      return OK;
    },
  },
  object: { arity: 3, run: (ctx, argv) => describeObject(ctx, arg(argv, 2)) },
  digest: { arity: 2, run: (ctx) => new Status(datasetDigest(ctx.keyspace.databases, ctx.compat)) },
  'digest-value': {
    arity: -2,
    run: (ctx, argv) => argv.slice(2).map((key) => new Status(valueDigest(ctx.db, key, ctx.compat))),
  },
  reload: { arity: -2, run: (ctx, argv) => reload(ctx, argv.slice(2)) },
  loadaof: {
    arity: 2,
    run: ({ server }) => {
      server.persistence.get()?.reloadAof();
      return OK;
    },
  },
  protocol: { arity: 3, run: (ctx, argv) => replyOfType(arg(argv, 2), ctx) },
  populate: { arity: -3, run: populate },
  error: {
    arity: 3,
    run: (_ctx, argv) => {
      throw new ErrorReply(arg(argv, 2));
    },
  },
  log: {
    arity: 3,
    run: ({ server }, argv) => {
      server.log.write('warning', `DEBUG LOG: ${toText(arg(argv, 2))}`);
      return OK;
    },
  },
  replicate: {
    arity: -3,
    run: (ctx, argv) => {
      ctx.propagateToReplicasAs(...argv.slice(2));
      return OK;
    },
  },
  'quicklist-packed-threshold': {
    arity: 3,
    run: (_ctx, argv) => {
      const size = parseMemory(arg(argv, 2));
      if (size === undefined || size >= MAX_PACKED_BYTES) throw BAD_PACKED_THRESHOLD;
      return OK;
    },
  },
  replybuffer: {
    arity: 4,
    run: (_ctx, argv) => {
      if (!/^(peak-reset-time|resizing)$/i.test(arg(argv, 2)))
        throw subcommandSyntaxError('debug', arg(argv, 2));
      return OK;
    },
  },
  'pause-cron': {
    arity: 3,
    run: (ctx, argv) => {
      ctx.server.cron.isPaused = Number.parseInt(arg(argv, 2), 10) !== 0;
      return OK;
    },
  },
  'set-disable-deny-scripts': {
    arity: 3,
    run: ({ server }, argv) => {
      server.allowsNoscriptCommands = Number.parseInt(arg(argv, 2), 10) !== 0;
      return OK;
    },
  },
  'config-rewrite-force-all': {
    arity: 2,
    run: ({ server }) => {
      const fail = (reason: string) => new ErrorReply(`ERR CONFIG-REWRITE-FORCE-ALL failed: ${reason}`);
      if (server.files?.rewriteConfiguration === undefined) throw fail('Bad address');
      try {
        server.files.rewriteConfiguration();
      } catch (error) {
        throw fail((error as Error).message);
      }
      return OK;
    },
  },
  jmap: { arity: -2, run: () => OK },
  help: { arity: 2, run: () => HELP },
};

const debug = command(
  {
    name: 'debug',
    summary: 'Subcommands for tests and debugging.',
    since: '1.0.0',
    group: 'server',
    complexity: 'Depends on the subcommand',
    arity: -2,
    flags: 'admin noscript loading stale',
    acl: 'admin slow dangerous',
    syntax: '',
    isInternal: true,
  },
  (ctx, argv) => {
    if (!isAccessAllowed(ctx.config['enable-debug-command'], ctx.session)) throw DEBUG_NOT_ALLOWED;
    const subcommand = Object.hasOwn(SUBCOMMANDS, argv[1].toLowerCase())
      ? SUBCOMMANDS[argv[1].toLowerCase()]
      : undefined;
    const fits =
      subcommand !== undefined &&
      (subcommand.arity < 0 ? argv.length >= -subcommand.arity : argv.length === subcommand.arity);
    if (!fits) throw subcommandSyntaxError('debug', argv[1]);
    return subcommand.run(ctx, argv);
  },
);

/** Implements DEBUG POPULATE. Unlike Redis, it propagates the new keys, because later writes may depend on them. */
function populate(ctx: Context, argv: Argv): Reply {
  const count = boundedArg(arg(argv, 2), 0, MAX_POPULATE_ARG, NOT_POSITIVE);
  const prefix = argv[3] ?? 'key';
  const size = argv[4] === undefined ? 0 : boundedArg(argv[4], 0, MAX_POPULATE_ARG, NOT_POSITIVE);
  if (argv.length > 5) throw subcommandSyntaxError('debug', arg(argv, 1));
  for (let i = 0; i < count; i++) {
    const key = bytes(`${prefix}:${i}`);
    if (ctx.db.has(key)) continue;
    if (!ctx.server.memory.tryReserveForCopy(KEY_OVERHEAD_ELEMENTS + size / BYTES_PER_ELEMENT))
      throw OUT_OF_MEMORY;
    const text = `value:${i}`;
    const value = bytes(size === 0 ? text : text.slice(0, size).padEnd(size, '\0'));
    ctx.db.put(key, value);
    ctx.propagateAs('SET', key, value);
  }
  return OK;
}

const BAD_RELOAD = new ErrorReply('ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.');

function reload({ server }: Context, args: readonly ByteString[]): Reply {
  const options = new Set(args.map((argument) => argument.toUpperCase()));
  for (const option of options) if (!['MERGE', 'NOFLUSH', 'NOSAVE'].includes(option)) throw BAD_RELOAD;
  server.persistence.get()?.reload({
    replacesExistingKeys: options.has('MERGE'),
    keepsExistingKeys: options.has('NOFLUSH'),
    skipsSave: options.has('NOSAVE'),
  });
  return OK;
}

/** Implements DEBUG OBJECT. The address and serialized length are placeholders, since our values have neither. */
function describeObject(ctx: Context, key: ByteString): Reply {
  const found = ctx.db.peekIgnoringExpiry(key);
  if (found === undefined) throw NO_SUCH_KEY;
  const mark = ctx.db.accessStampOf(key) ?? 0;
  const idle = decodeIdleAndFrequency(ctx.keyspace, mark).idleSeconds ?? 0;
  const encoding = encodingOf(found.value, ctx.server, { key, hasTtl: found.hasTtl });
  return new Status(
    bytes(
      `Value at:0x000000000000 refcount:1 encoding:${encoding} serializedlength:0 lru:${mark % 2 ** 24} lru_seconds_idle:${idle}`,
    ),
  );
}

export const debugCommands: readonly Command[] = [debug];

/** The maximum for DEBUG SLEEP, so that a mistyped number doesn't hang the process indefinitely. */
const MAX_SLEEP_MS = 60 * 60 * 1000;

/** Sleeps by blocking the whole thread, because DEBUG SLEEP is meant to make the server unresponsive. */
function sleepSync(ms: number): void {
  if (!(ms > 0)) return;
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Math.min(ms, MAX_SLEEP_MS));
}
