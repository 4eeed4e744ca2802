/** Formats keys or arguments as a user would type them, with quotes only where necessary. */
import type { ByteString } from '../../base/bytes.ts';
import { quoteArgument } from '../../base/split-arguments.ts';

const UNQUOTED_ARGUMENT_PATTERN = /^[^\s"'\\\x00-\x1f\x7f-\xff]+$/;

export function formatArguments(args: readonly ByteString[]): string {
  return args.map((arg) => (UNQUOTED_ARGUMENT_PATTERN.test(arg) ? arg : quoteArgument(arg))).join(' ');
}
