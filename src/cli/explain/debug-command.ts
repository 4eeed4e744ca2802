/** Builds the `tidelock debug` command that repeats a logged call. Its words come from a log, so they may contain anything. */
import { type ByteString, bytes, fromText, toText } from '../../base/bytes.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { PLAIN_WORD_PATTERN, quoteShellWord } from '../../base/shell-word.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { makeSandboxes } from '../../script-tools/lint/sandbox/globals.ts';
import { tidelockCommand } from '../../script-tools/project/origin/plug-n-play.ts';
import { readSignature } from '../../script-tools/typed-script/signature/signature.ts';
import type { LoggedCall, LoggedScript } from './mention.ts';

/** Uses the keys and arguments from the log if it has them all, and otherwise the names that the script gives them. */
export function describeDebugCommand(
  { functionName, operands, isTruncated, isUnquoted }: LoggedScript & LoggedCall,
  script: { readonly path: string; readonly source: ByteString },
  isWindows = process.platform === 'win32',
): readonly string[] {
  const [keyCount, ...words] = operands ?? [];
  const [keys, args] =
    keyCount === undefined
      ? listParameterNames(script.source, functionName)
      : [words.slice(0, Number(keyCount)), words.slice(Number(keyCount))];
  // No kind of quotes works in both cmd.exe and PowerShell.
  const needsEncoding = words.some((word) =>
    isWindows ? !PLAIN_WORD_PATTERN.test(word) : !isPrintable(word),
  );
  const quote = (word: string) => quoteShellWord(word, isWindows);
  const format = (word: string) =>
    needsEncoding && word !== '' ? percentEncode(word) : quote(toText(bytes(word)));
  const name =
    functionName && (script.source.includes(functionName) ? functionName : stripVersionSuffix(functionName));
  const command = [
    ...(needsEncoding ? ['--percent-encoded'] : []),
    quote(script.path),
    ...(name ? [name.replace(/\W/g, '_')] : []),
    ...keys.map(format),
    ...(args.length > 0 ? [',', ...args.map(format)] : []),
  ];
  return [
    `To step through it: ${tidelockCommand()} debug ${command.join(' ')}`,
    ...(isTruncated
      ? ["The log doesn't have all of the call's arguments, so replace the words in capitals."]
      : []),
    ...(isUnquoted && words.length > 0
      ? ["The log doesn't quote the call's arguments, so check where each of them begins and ends."]
      : []),
  ];
}

/** Whether a word survives a terminal and a command line. A lone comma would end the keys. */
function isPrintable(word: string): boolean {
  const text = toText(bytes(word));
  return word !== ',' && !/[\p{C}\p{Zl}\p{Zp}]/u.test(text) && fromText(text) === word;
}

function percentEncode(word: string): string {
  return word.replace(/[^\w:./-]/g, (byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

function listParameterNames(
  source: ByteString,
  functionName: string | undefined,
): readonly [readonly string[], readonly string[]] {
  const toPlaceholder = (name: string): string => name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
  try {
    const isScript = functionName === undefined && !isLibrary(source);
    const signature = isScript ? readSignature(source, makeSandboxes()) : undefined;
    if (signature !== undefined)
      return [
        signature.keys.map(({ name }) => toPlaceholder(name)),
        signature.args.map(({ name }) => toPlaceholder(name)),
      ];
  } catch {
    // An invalid `tidelock: returns` comment only costs the names.
  }
  return [['KEY'], ['ARG']];
}
