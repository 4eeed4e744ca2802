/** Parses stream ID arguments: exact IDs and range bounds. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import {
  MAX_STREAM_ID,
  MIN_STREAM_ID,
  nextStreamId,
  previousStreamId,
  type StreamId,
  type Uint64,
} from '../../../base/structs/stream-id.ts';
import { parseStreamId } from '../../keyspace/value/stream/id.ts';

export const INVALID_ID = new ErrorReply('ERR Invalid stream ID specified as stream command argument');
const INVALID_START = new ErrorReply('ERR invalid start ID for the interval');
const INVALID_END = new ErrorReply('ERR invalid end ID for the interval');

/**
 * Parses an ID such as `5-1`, or `5`, which means `5-0`.
 * @throws ErrorReply if the ID is invalid
 */
export function idArg(text: ByteString): StreamId {
  return parseExplicitId(text, 0);
}

/**
 * Parses the start of a range: `-`, `+`, an ID, or an exclusive ID prefixed with `(`.
 * @throws ErrorReply if the bound is invalid
 */
export function startArg(text: ByteString): StreamId {
  const bound = boundArg(text, MIN_STREAM_ID.seq);
  if (!isExclusive(text)) return bound;
  const next = nextStreamId(bound);
  if (next === undefined) throw INVALID_START;
  return next;
}

/**
 * Parses the end of a range. An ID without a sequence number includes all entries of that millisecond.
 * @throws ErrorReply if the bound is invalid
 */
export function endArg(text: ByteString): StreamId {
  const bound = boundArg(text, MAX_STREAM_ID.seq);
  if (!isExclusive(text)) return bound;
  const previous = previousStreamId(bound);
  if (previous === undefined) throw INVALID_END;
  return previous;
}

function isExclusive(text: ByteString): boolean {
  return text.length > 1 && text.charCodeAt(0) === 40;
}

function boundArg(text: ByteString, missingSeq: Uint64): StreamId {
  if (text === '-') return MIN_STREAM_ID;
  if (text === '+') return MAX_STREAM_ID;
  return parseExplicitId(isExclusive(text) ? bytes(text.slice(1)) : text, missingSeq);
}

function parseExplicitId(text: ByteString, missingSeq: Uint64): StreamId {
  const id = parseStreamId(text, missingSeq);
  if (id === undefined) throw INVALID_ID;
  return id;
}
