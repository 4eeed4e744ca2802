/** Hover text: the documentation of a command, or the inferred type of a variable. */
import type { Hover, MarkupContent } from 'vscode-languageserver/node';
import { displayName } from '../../../lint/diagnostic/usage.ts';
import { commandOf } from '../../../lint/editor/command.ts';
import { nameAt } from '../../../lint/editor/name-use.ts';
import { requestAt } from '../../../lint/editor/request.ts';
import { formatType } from '../../../lint/value/format-type.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import { rangeOf } from '../project/location.ts';
import type { Project } from '../project/project.ts';
import { type Script, spanOf } from '../project/script.ts';
import { commandDocumentation, toPlainText } from './command-documentation.ts';

interface MarkdownHover extends Hover {
  readonly contents: MarkupContent;
}

export async function hover(
  place: FilePlace,
  project: Project,
  isMarkdown: boolean,
): Promise<MarkdownHover | undefined> {
  const found = await project.scriptAt(place);
  if (found === undefined) return undefined;
  const { script, offset } = found;
  const shown = variableHoverAt(script, offset, project) ?? commandHoverAt(script, offset);
  return shown === undefined || isMarkdown ? shown : { ...shown, contents: toPlainText(shown.contents) };
}

function variableHoverAt(script: Script, offset: number, { sandboxes }: Project): MarkdownHover | undefined {
  const use = nameAt(script.text, offset, sandboxes);
  if (use === undefined) return undefined;
  const { at, variable, value } = use;
  const from = value.command === undefined ? '' : `\n\nReturned by ${displayName(value.command)}`;
  const code = `${variable.kind === 'parameter' ? '' : 'local '}${variable.name}: ${formatType(value)}`;
  return {
    contents: { kind: 'markdown', value: `\`\`\`lua\n${code}\n\`\`\`${from}` },
    range: rangeOf(spanOf(script, { start: at, end: at + variable.name.length })),
  };
}

/**
 * Returns the command's documentation if the cursor is on a constant argument of `redis.call`, such as the name or an
 * option.
 */
function commandHoverAt(script: Script, offset: number): MarkdownHover | undefined {
  const request = requestAt(script.text, offset);
  const arg = request?.args[request.activeIndex];
  if (request === undefined || arg?.text === undefined) return undefined;
  const args = request.args.map(({ text }) => text);
  const command = commandOf(args);
  return command && { contents: commandDocumentation(command, args), range: rangeOf(spanOf(script, arg)) };
}
