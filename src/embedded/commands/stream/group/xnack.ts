/** XNACK (Redis 8.8): releases pending entries, so that any consumer can claim them at once. */
import type { ByteString } from '../../../../base/bytes.ts';
import { replaceLineBreaks } from '../../../../base/error-reply.ts';
import { ErrorReply } from '../../../../base/reply.ts';
import { canonicalUint64, type Uint64 } from '../../../../base/structs/stream-id.ts';
import { boundedArg, int64Arg, isKeyword } from '../../../core/command/argument.ts';
import { type Argv, arg } from '../../../core/command/command.ts';
import { keyAt } from '../../../core/command/key-spec.ts';
import { command } from '../../../core/run/handler.ts';
import { MAX_DELIVERY_COUNT } from '../../../keyspace/value/stream/pending-list.ts';
import { lookUpStreamForWrite } from '../../../keyspace/value/stream/stream.ts';
import { idArg } from '../id.ts';
import { requireGroup } from './lookup.ts';

const INVALID_MODE = new ErrorReply('ERR mode must be SILENT, FAIL, or FATAL');
const INVALID_NUMIDS = new ErrorReply('ERR numids must be a positive integer');
const NUMIDS_MISMATCH = new ErrorReply("ERR number of IDs doesn't match numids");
const NEGATIVE_RETRYCOUNT = new ErrorReply('ERR Invalid RETRYCOUNT value, must be >= 0');
const MISSING_IDS_OPTION = new ErrorReply('ERR syntax error, expected IDS keyword');

/** How each mode changes an entry's delivery count. */
const DELIVERY_COUNT_UPDATERS = new Map<string, (count: Uint64) => Uint64>([
  ['SILENT', (count) => (count > 0 ? canonicalUint64(BigInt(count) - 1n) : 0)],
  ['FAIL', (count) => count],
  ['FATAL', () => MAX_DELIVERY_COUNT],
]);

export const xnack = command(
  {
    name: 'xnack',
    summary: 'Releases pending entries without acknowledging them, so that another consumer can claim them.',
    since: '8.8.0',
    group: 'stream',
    complexity: 'O(log n) for each ID, where n is the number of pending entries',
    arity: -7,
    flags: 'write fast',
    acl: 'write stream fast',
    keys: [keyAt(1, 'RW UPDATE')],
    syntax: 'key group mode(SILENT|FAIL|FATAL) IDS ids(numids<integer> id ...) [RETRYCOUNT count] [FORCE]',
    reply: 'integer',
  },
  (ctx, argv) => {
    const key = argv[1];
    const { stream, group } = requireGroup(lookUpStreamForWrite(ctx, key), { key, name: argv[2] });
    const nextCount = DELIVERY_COUNT_UPDATERS.get(argv[3].toUpperCase());
    if (nextCount === undefined) throw INVALID_MODE;
    const { ids, retryCount, force } = parseOptions(argv);
    let released = 0;
    for (const id of ids.map(idArg)) {
      if (group.pending.get(id) === undefined && !(force && stream.log.has(id))) continue;
      const nack = group.unassignEntry(id);
      nack.deliveryCount = retryCount ?? nextCount(nack.deliveryCount);
      released++;
    }
    ctx.dirty += released;
    if (released > 0) ctx.server.waiting.markReady(ctx.db, key);
    return released;
  },
);

interface Options {
  readonly ids: readonly ByteString[];
  readonly retryCount: Uint64 | undefined;
  readonly force: boolean;
}

function parseOptions(argv: Argv): Options {
  let ids: readonly ByteString[] | undefined;
  let retryCount: Uint64 | undefined;
  let force = false;
  for (let at = 4; at < argv.length; at++) {
    const argument = arg(argv, at);
    const value = argv[at + 1];
    if (isKeyword(argument, 'FORCE')) force = true;
    else if (value !== undefined && isKeyword(argument, 'IDS')) {
      const count = boundedArg(value, 1, 2 ** 31 - 1, INVALID_NUMIDS);
      ids = argv.slice(at + 2, at + 2 + count);
      if (ids.length < count) throw NUMIDS_MISMATCH;
      at += 1 + count;
    } else if (value !== undefined && isKeyword(argument, 'RETRYCOUNT')) {
      retryCount = int64Arg(value);
      if (retryCount < 0) throw NEGATIVE_RETRYCOUNT;
      at++;
    } else throw new ErrorReply(replaceLineBreaks(`ERR Unrecognized XNACK option '${argument}'`));
  }
  if (ids === undefined) throw MISSING_IDS_OPTION;
  return { ids, retryCount, force };
}
