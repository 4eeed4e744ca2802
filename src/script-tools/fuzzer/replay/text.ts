/** Formats values for the fuzzer's reports. */
import { type ByteString, bytes, toText } from '../../../base/bytes.ts';

const MAX_QUOTED_LENGTH = 60;

/** Quotes a key or value, and cuts the middle out of a long one. Numbers are left bare. */
export function quote(arg: ByteString | string): string {
  const text = toText(bytes(arg));
  if (/^-?\d[\d.]{0,30}$/.test(text)) return text;
  return JSON.stringify(shorten(text));
}

export function shorten(text: string): string {
  return text.length > MAX_QUOTED_LENGTH
    ? `${text.slice(0, MAX_QUOTED_LENGTH / 3)}…${text.slice((-2 * MAX_QUOTED_LENGTH) / 3)}`
    : text;
}

const MAX_LISTED_VALUES = 6;

/** Lists the first few values, separated by spaces. */
export function listValues(values: readonly string[]): string {
  return [...values.slice(0, MAX_LISTED_VALUES), ...(values.length > MAX_LISTED_VALUES ? ['…'] : [])].join(
    ' ',
  );
}

/** Formats a command, given its quoted arguments. */
export function formatCommand([name = '', ...args]: readonly string[]): string {
  return [/^"[\w.]+"$/.test(name) ? name.slice(1, -1).toUpperCase() : name, listValues(args)]
    .join(' ')
    .trimEnd();
}

const DURATION_UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1000],
] as const;

export function formatDuration(ms: number): string {
  const [name, unitMs] = DURATION_UNITS.find(([, each]) => ms >= each) ?? ['ms', 1];
  return `${Number((ms / unitMs).toFixed(1))} ${name}`;
}
