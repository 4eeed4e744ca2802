/** Completes the words of requests (commands, subcommands, and options in their place) and the names that a script has. */
import { type CompletionItem, CompletionItemKind } from 'vscode-languageserver/node';
import { commandOf, nextAfter } from '../../../lint/editor/command.ts';
import { type KnownName, namesAfter } from '../../../lint/editor/name.ts';
import { type DraftRequest, requestAt } from '../../../lint/editor/request.ts';
import { usageOf } from '../../../lint/finding/usage.ts';
import type { FilePlace } from '../../../project/embedded/text.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { type Script, spanOf } from '../project/script.ts';
import { commandText, toPlainText } from './command-text.ts';

const KINDS: Readonly<Record<KnownName['kind'], CompletionItemKind>> = {
  variable: CompletionItemKind.Variable,
  function: CompletionItemKind.Function,
  library: CompletionItemKind.Module,
  constant: CompletionItemKind.Constant,
};

export async function completions(place: FilePlace, project: Project): Promise<readonly CompletionItem[]> {
  const found = await project.at(place);
  if (found === undefined) return [];
  const { script, offset } = found;
  const request = requestAt(script.text, offset);
  const words = request === undefined ? [] : wordsAt(script, offset, request);
  const names = namesAfter(script.text.slice(0, offset), project.sandboxes.script);
  return [...words, ...names.map(({ name, kind }) => ({ label: name, kind: KINDS[kind] }))];
}

/** The same with what a command does: the editor asks for that when the user looks at it. */
export function explained(item: CompletionItem, isMarkdown: boolean): CompletionItem {
  const words = typeof item.data === 'string' ? item.data.split('|') : [];
  const command = commandOf(words);
  if (command === undefined) return item;
  const text = commandText(command, words);
  return { ...item, documentation: isMarkdown ? text : toPlainText(text) };
}

/** What a word of a request can be: nothing is known of one that is made of others. */
function wordsAt(script: Script, offset: number, { words, index }: DraftRequest): readonly CompletionItem[] {
  const { text } = script;
  const written = text.slice(words[index]?.start, offset);
  const isQuoted = /^['"]/.test(written);
  if (!isQuoted && !/^\s*\w*$/.test(written)) return [];
  const before = words.slice(0, index).map((word) => word.text);
  const isLowerCase = /[a-z]/.test(index === 0 ? written : (before[0] ?? ''));
  // In a string of a program, the other quotes would end it.
  const quote = isQuoted ? '' : (/['"]/.exec(text)?.[0] ?? "'");
  const range = rangeOf(spanOf(script, wordAround(text, offset, isQuoted)));
  const item = (name: string, more: Partial<CompletionItem>): CompletionItem => {
    const word = isLowerCase ? name.toLowerCase() : name;
    return { label: name, textEdit: { range, newText: `${quote}${word}${quote}` }, ...more };
  };
  return nextAfter(before).map((next) =>
    typeof next === 'string'
      ? item(next, { kind: CompletionItemKind.EnumMember })
      : item(next.name.toUpperCase(), {
          kind: CompletionItemKind.Function,
          detail: usageOf(next),
          data: next.fullName,
        }),
  );
}

/** What a completion replaces: in quotes, all that is in them. */
function wordAround(
  text: string,
  offset: number,
  isQuoted: boolean,
): { readonly start: number; readonly end: number } {
  const [before = ''] = (isQuoted ? /[^'"\r\n]*$/ : /\w*$/).exec(text.slice(0, offset)) ?? [];
  const [after = ''] = isQuoted ? (/^\w*/.exec(text.slice(offset)) ?? []) : [];
  return { start: offset - before.length, end: offset + after.length };
}
