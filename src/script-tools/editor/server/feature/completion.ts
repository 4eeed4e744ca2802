/**
 * Completes command names, subcommands and options inside `redis.call(…)`, and the variables and library members in
 * scope.
 */
import { type CompletionItem, CompletionItemKind } from 'vscode-languageserver/node';
import { usageOf } from '../../../lint/diagnostic/usage.ts';
import { commandOf, completionsAfter } from '../../../lint/editor/command.ts';
import { type NameCompletion, nameCompletions } from '../../../lint/editor/name.ts';
import { type DraftRequest, requestAt } from '../../../lint/editor/request.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { type Script, spanOf } from '../project/script.ts';
import { commandDocumentation, toPlainText } from './command-documentation.ts';

const COMPLETION_ITEM_KINDS: Readonly<Record<NameCompletion['kind'], CompletionItemKind>> = {
  variable: CompletionItemKind.Variable,
  function: CompletionItemKind.Function,
  library: CompletionItemKind.Module,
  constant: CompletionItemKind.Constant,
};

export async function completions(position: FilePlace, project: Project): Promise<readonly CompletionItem[]> {
  const found = await project.scriptAt(position);
  if (found === undefined) return [];
  const { script, offset } = found;
  const request = requestAt(script.text, offset);
  const words = request === undefined ? [] : argumentCompletions(script, offset, request);
  const names = nameCompletions(script.text.slice(0, offset), project.sandboxes.scriptGlobals);
  return [...words, ...names.map(({ name, kind }) => ({ label: name, kind: COMPLETION_ITEM_KINDS[kind] }))];
}

/**
 * Adds the command's documentation to a completion item. The editor requests this when the user highlights the item.
 */
export function withDocumentation(item: CompletionItem, isMarkdown: boolean): CompletionItem {
  const words = typeof item.data === 'string' ? item.data.split('|') : [];
  const command = commandOf(words);
  if (command === undefined) return item;
  const text = commandDocumentation(command, words);
  return { ...item, documentation: isMarkdown ? text : toPlainText(text) };
}

/**
 * Suggests values for the argument of `redis.call` at the cursor. There are none if the argument is a compound
 * expression.
 */
function argumentCompletions(
  script: Script,
  offset: number,
  { args, activeIndex }: DraftRequest,
): readonly CompletionItem[] {
  const { text } = script;
  const written = text.slice(args[activeIndex]?.start, offset);
  const isQuoted = /^['"]/.test(written);
  if (!isQuoted && !/^\s*\w*$/.test(written)) return [];
  const before = args.slice(0, activeIndex).map((word) => word.text);
  const isLowerCase = /[a-z]/.test(activeIndex === 0 ? written : (before[0] ?? ''));
  // Use the quote style that the script already uses. In a JavaScript string, the other kind might end the string.
  const quote = isQuoted ? '' : (/['"]/.exec(text)?.[0] ?? "'");
  const range = rangeOf(spanOf(script, replacementRange(text, offset, isQuoted)));
  const item = (name: string, more: Partial<CompletionItem>): CompletionItem => {
    const word = isLowerCase ? name.toLowerCase() : name;
    return { label: name, textEdit: { range, newText: `${quote}${word}${quote}` }, ...more };
  };
  return completionsAfter(before).map((next) =>
    typeof next === 'string'
      ? item(next, { kind: CompletionItemKind.EnumMember })
      : item(next.name.toUpperCase(), {
          kind: CompletionItemKind.Function,
          detail: usageOf(next),
          data: next.fullName,
        }),
  );
}

/** Returns the range that a completion replaces. Inside quotes, that starts right after the opening quote. */
function replacementRange(
  text: string,
  offset: number,
  isQuoted: boolean,
): { readonly start: number; readonly end: number } {
  const [before = ''] =
    (isQuoted ? /(?<![^'"\r\n])[^'"\r\n]*$/ : /(?<!\w)\w*$/).exec(text.slice(0, offset)) ?? [];
  const [after = ''] = isQuoted ? (/^\w*/.exec(text.slice(offset)) ?? []) : [];
  return { start: offset - before.length, end: offset + after.length };
}
