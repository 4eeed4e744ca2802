/**
 * Converts binary field names to strings and back, because object keys must be strings. Bytes that aren't valid UTF-8
 * become the lone surrogates U+DC80 to U+DCFF, as in Python's `surrogateescape`. Valid text never contains those, so
 * different names stay different, and passing a name back finds its field.
 */
import { type ByteString, bytes, fromText, toText } from '../bytes.ts';

/** Added to a byte from 0x80 to 0xff to get its surrogate. */
const SURROGATE_BASE = 0xdc00;
/** Matches valid UTF-8 sequences (RFC 3629), or else a single invalid byte. */
const UTF8_SEQUENCE =
  /[\x00-\x7f]+|[\xc2-\xdf][\x80-\xbf]|\xe0[\xa0-\xbf][\x80-\xbf]|\xed[\x80-\x9f][\x80-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]{2}|\xf0[\x90-\xbf][\x80-\xbf]{2}|\xf4[\x80-\x8f][\x80-\xbf]{2}|[\xf1-\xf3][\x80-\xbf]{3}|[\x80-\xff]/g;
/** Matches an escaped byte: a lone surrogate that isn't half of a pair. */
const ESCAPED_BYTE_PATTERN = /([\udc80-\udcff])/u;

/** Decodes a field name, escaping any bytes that aren't valid UTF-8. */
export function decodeFieldName(name: ByteString): string {
  return name.replace(UTF8_SEQUENCE, (part) =>
    part.length === 1 && part > '\x7f'
      ? String.fromCharCode(SURROGATE_BASE + part.charCodeAt(0))
      : toText(bytes(part)),
  );
}

/** Encodes a string as UTF-8, restoring any bytes that `decodeFieldName` escaped. */
export function encodeFieldName(text: string): ByteString {
  if (!ESCAPED_BYTE_PATTERN.test(text)) return fromText(text);
  const parts = text.split(ESCAPED_BYTE_PATTERN);
  return bytes(
    parts
      .map((part, i) =>
        i % 2 === 0 ? fromText(part) : String.fromCharCode(part.charCodeAt(0) - SURROGATE_BASE),
      )
      .join(''),
  );
}
