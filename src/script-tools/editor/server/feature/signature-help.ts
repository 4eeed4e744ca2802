/** Signature help: shows the syntax of the command being typed, and highlights the current argument. */
import type { SignatureHelp } from 'vscode-languageserver/node';
import { usageParts } from '../../../lint/diagnostic/usage.ts';
import { commandOf, parameterIndexAt } from '../../../lint/editor/command.ts';
import { requestAt } from '../../../lint/editor/request.ts';
import type { FilePlace } from '../../../project/embedded/source/file-position.ts';
import type { Project } from '../project/project.ts';

export async function signatureHelp(place: FilePlace, project: Project): Promise<SignatureHelp | undefined> {
  const found = await project.scriptAt(place);
  const request = found && requestAt(found.script.text, found.offset);
  if (request === undefined) return undefined;
  const args = request.args.map(({ text }) => text);
  const command = commandOf(args);
  if (command === undefined) return undefined;
  const parts = usageParts(command);
  let at = parts[0]!.length + 1;
  const parameters = parts.slice(1).map((part) => {
    const label: [number, number] = [at, at + part.length];
    at = label[1] + 1;
    return { label };
  });
  const activeParameter = parameterIndexAt(command, args, request.activeIndex) ?? parameters.length;
  const signature = { label: parts.join(' '), documentation: command.summary, parameters, activeParameter };
  return { signatures: [signature], activeSignature: 0, activeParameter };
}
