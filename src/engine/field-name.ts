/**
 * Names of fields as text, for objects: JavaScript has no object with bytes as names. Bytes that are no UTF-8 become U+DC80 to
 * U+DCFF, which no valid text has: so two names never become one, and such a name leads to its field again.
 */
import { type ByteString, bytes, fromText, toText } from '../base/bytes.ts';

/** What a byte of 0x80 to 0xff is added to. */
const BASE = 0xdc00;
/** UTF-8 (RFC 3629), and single bytes where it is violated. */
const PARTS =
  /[\x00-\x7f]+|[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|\xed[\x80-\x9f][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xf0[\x90-\xbf][\x80-\xbf]{2}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|[\x80-\xff]/g;
/** Such characters alone, not as the half of a pair. */
const ESCAPED = /([\udc80-\udcff])/u;

/** The text of a name, also where it is no UTF-8. */
export function nameOf(name: ByteString): string {
  return name.replace(PARTS, (part) =>
    part.length === 1 && part > '\x7f' ? String.fromCharCode(BASE + part.charCodeAt(0)) : toText(bytes(part)),
  );
}

/** The bytes of a text in which there may be such a name. */
export function fromName(text: string): ByteString {
  if (!ESCAPED.test(text)) return fromText(text);
  const parts = text.split(ESCAPED);
  return bytes(
    parts
      .map((part, i) => (i % 2 === 0 ? fromText(part) : String.fromCharCode(part.charCodeAt(0) - BASE)))
      .join(''),
  );
}
