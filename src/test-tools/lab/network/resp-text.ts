/**
 * Summarises RESP traffic for the history. Requests show their arguments, and replies show short values. Long values,
 * such as INFO's, become a placeholder, because they may depend on earlier runs of a pooled engine.
 */

/** The maximum lengths shown for one argument and for one message. */
const MAX_ARGUMENT_LENGTH = 40;
const MAX_MESSAGE_LENGTH = 240;

/** Formats the requests in a chunk of bytes. */
export function formatRequests(bytes: Buffer): string {
  const args = extractRespValues(bytes, (arg) => truncate(arg, MAX_ARGUMENT_LENGTH));
  // A request may also be in the inline format.
  return truncate(args.length > 0 ? args.join(' ') : bytes.toString('latin1').trim(), MAX_MESSAGE_LENGTH);
}

/** Formats the replies in a chunk of bytes. */
export function formatReplies(bytes: Buffer): string {
  if (bytes[0] === 0x25) return '(map)';
  const values = extractRespValues(bytes, (value) =>
    value.length > MAX_ARGUMENT_LENGTH ? '(text)' : truncate(value, MAX_ARGUMENT_LENGTH),
  );
  return truncate(values.join(' '), MAX_MESSAGE_LENGTH) || '(empty)';
}

/** Extracts the values from RESP data, dropping the length prefixes. `show` formats bulk strings. */
function extractRespValues(bytes: Buffer, show: (bulk: string) => string): readonly string[] {
  const lines = bytes.toString('latin1').split('\r\n');
  const items: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i] ?? '';
    if (line === '$-1' || line === '*-1' || line === '_') items.push('(nil)');
    else if (/^[$=]\d+$/.test(line)) {
      const length = Number(line.slice(1));
      const next = lines[++i] ?? '';
      items.push(next.length === length ? show(next) : '(text)');
    } else if (/^[-+:]/.test(line))
      items.push(truncate(line.slice(line[0] === ':' ? 1 : 0), MAX_ARGUMENT_LENGTH));
  }
  return items;
}

function truncate(text: string, longest: number): string {
  const printable = text.replace(/[^\x20-\x7e]/g, '.');
  return printable.length > longest ? `${printable.slice(0, longest)}…` : printable;
}
