/** Describes what a failing run read, and what it left behind. */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Status } from '../../base/reply.ts';
import { elementsIn } from '../profiler/command-work.ts';
import { stringsIn } from './oracle.ts';
import { type Change, changedKeys } from './replay/change.ts';
import { COMMANDS_BY_COLLECTION_TYPE } from './replay/enlarge.ts';
import type { Run, ScratchEngine } from './replay/scratch-engine.ts';
import { formatCommand, formatDuration, listValues, quote } from './replay/text.ts';

/**
 * Describes the command that most likely led to a Lua error, which names none: the last one that read what was changed,
 * or else the last one that found something missing, or else the very last.
 */
export function describeLastUse({ commands }: Run, change: Change): string | undefined {
  const first = change.kind === 'earlier' ? change.change : change;
  const keys = changedKeys(first);
  const uses = commands.filter((each) =>
    first.kind === 'argument'
      ? stringsIn(each.reply).includes(first.value)
      : each.keys.some((key) => keys.includes(key)),
  );
  const last =
    uses.findLast(({ isWrite }) => !isWrite) ??
    uses.at(-1) ??
    commands.findLast(({ reply }) => reply === null || elementsIn(reply)?.includes(null)) ??
    commands.at(-1);
  return last && `${formatCommand(last.argv.map(quote))} returned ${describeReply(last.reply)}`;
}

/** Longer replies are described by their length. */
const MAX_LISTED_ELEMENTS = 20;

function describeReply(reply: Reply): string {
  if (reply === null) return 'nil';
  if (reply instanceof ErrorReply || reply instanceof Status) return reply.text;
  const elements = elementsIn(reply);
  if (elements === undefined)
    return quote(stringsIn(reply)[0] ?? (typeof reply === 'object' ? 'nil' : String(reply)));
  if (elements.length > MAX_LISTED_ELEMENTS) return `${elements.length.toLocaleString('en')} elements`;
  return `[${listValues(elements.map(describeReply))}]`;
}

export function describeKey(key: ByteString, scratch: ScratchEngine): string {
  const type = scratch.typeOf(key);
  if (type === 'none') return `${quote(key)} is deleted`;
  const ttlMs = Number(scratch.send('PTTL', key));
  return `${quote(key)} is ${describeValue(key, type, scratch)}, ${ttlMs < 0 ? 'without a TTL' : `with a TTL of ${formatDuration(ttlMs)}`}`;
}

function describeValue(key: ByteString, type: string, scratch: ScratchEngine): string {
  if (type === 'string') return quote(scratch.send('GET', key) as ByteString);
  const size = scratch.send(COMMANDS_BY_COLLECTION_TYPE[type]?.countCommand ?? 'XLEN', key);
  if (type !== 'hash' || (size as number) > 4)
    return typeof size === 'number' ? `a ${type} of ${size.toLocaleString('en')}` : `a ${type}`;
  const args = elementsIn(scratch.send('HGETALL', key)) as readonly ByteString[];
  return `{ ${args
    .map((arg, i) => `${quote(arg)}${i % 2 === 0 ? ':' : ','}`)
    .join(' ')
    .slice(0, -1)} }`;
}
