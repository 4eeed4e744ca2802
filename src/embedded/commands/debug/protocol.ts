/** DEBUG PROTOCOL: returns a sample reply of each RESP3 type, so that clients can test their parsers. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import {
  AttributedReply,
  BigNumber,
  Double,
  ErrorReply,
  MapReply,
  Push,
  type Reply,
  ReplySequence,
  SetReply,
  Verbatim,
} from '../../../base/reply.ts';

import type { Context } from '../../core/run/context.ts';

const SAMPLE_REPLIES_BY_TYPE: Readonly<Record<string, Reply>> = {
  string: bytes('Hello World'),
  integer: 12345,
  double: new Double(3141 / 1000, bytes('3.141')),
  bignum: new BigNumber(bytes('1234567999999999999999999999999999999')),
  null: null,
  array: [0, 1, 2],
  set: new SetReply([0, 1, 2]),
  map: new MapReply([0, false, 1, true, 2, false]),
  attrib: new AttributedReply(
    [bytes('key-popularity'), [bytes('key:123'), 90]],
    bytes('Some real reply following the attribute'),
  ),
  push: new ReplySequence([
    new Push([bytes('server-cpu-usage'), 42]),
    bytes('Some real reply following the push reply'),
  ]),
  verbatim: new Verbatim(bytes('This is a verbatim\nstring')),
  true: true,
  false: false,
};

const UNKNOWN_TYPE = new ErrorReply(
  `ERR Wrong protocol type name. Please use one of the following: ${Object.keys(SAMPLE_REPLIES_BY_TYPE).join('|')}`,
);
const NOT_IN_RESP2 = new ErrorReply('ERR RESP2 is not supported by this command');

/** @throws ErrorReply if the type is unknown, or isn't available in RESP2 */
export function replyOfType(name: ByteString, { resp, compat }: Context): Reply {
  const type = name.toLowerCase();
  const reply = Object.hasOwn(SAMPLE_REPLIES_BY_TYPE, type) ? SAMPLE_REPLIES_BY_TYPE[type] : undefined;
  if (reply === undefined) throw UNKNOWN_TYPE;
  if (type === 'push' && resp === 2) throw NOT_IN_RESP2;
  // Newer servers send the command's reply first, and then the push message that the command caused.
  if (reply instanceof ReplySequence && compat.pushesAfterReply)
    return new ReplySequence([...reply.replies].reverse());
  return reply;
}
