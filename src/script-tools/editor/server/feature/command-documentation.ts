/**
 * Builds the documentation that an editor shows for a command: its syntax, summary, return type and time complexity.
 */
import type { MarkupContent } from 'vscode-languageserver/node';
import type { Command } from '../../../../embedded/core/command/command.ts';
import { usageOf } from '../../../lint/diagnostic/usage.ts';
import { replyTypeText } from '../../../lint/editor/command.ts';

/**
 * Returns a command's documentation as Markdown. It needs the call's arguments (`args`), because options such as GET
 * can change the return type.
 */
export function commandDocumentation(command: Command, args: readonly (string | undefined)[]): MarkupContent {
  const { summary, complexity, since, valkeySince, deprecated } = command;
  const origin = since === '' ? `Valkey ${valkeySince}` : `Redis ${since}`;
  const facts = [
    `Returns in Lua: \`${replyTypeText(command, args)}\``,
    ...(complexity === '' ? [] : [`Time complexity: ${complexity}`]),
    `Since ${origin}${deprecated === undefined ? '' : `, deprecated since ${deprecated[0]}: ${deprecated[1]}`}`,
  ];
  return {
    kind: 'markdown',
    value: ['```', usageOf(command), '```', summary, '', ...facts.map((fact) => `- ${fact}`)].join('\n'),
  };
}

/** Converts Markdown to plain text, for an editor that cannot render Markdown. */
export function toPlainText({ value }: MarkupContent): MarkupContent {
  return {
    kind: 'plaintext',
    value: value
      .replace(/^```\w*\n?/gm, '')
      .replaceAll('`', '')
      .trimEnd(),
  };
}
