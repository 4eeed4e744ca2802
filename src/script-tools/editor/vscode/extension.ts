/**
 * The entry point of the VS Code extension. This file needs a running editor, but the modules it calls are tested
 * without one.
 */
import * as code from 'vscode';
import { LanguageClient, TransportKind } from 'vscode-languageclient/node';
import { registerCoverage } from './coverage.ts';
import { type Client, requestParameterNames, startLanguageServer } from './language-server.ts';
import { registerDebugger } from './script-run.ts';

export function activate({ subscriptions, workspaceState }: code.ExtensionContext): void {
  const tell = (message: string): void => {
    if (workspaceState.get(message) === true) return;
    void workspaceState.update(message, true);
    void code.window.showInformationMessage(message);
  };
  const client = startLanguageServer(code, connect, { tell, subscriptions });
  const parameterNamesOf = async (program: string) => requestParameterNames(await client, program);
  subscriptions.push(
    ...registerDebugger(code, { workspaceState, parameterNamesOf }),
    ...registerCoverage(code, workspaceState),
  );
  subscriptions.push({ dispose: () => void client.then((running) => running?.stop()) });
}

function connect(module: string, cwd: string): Client {
  const server = { module, args: ['lsp'], transport: TransportKind.stdio, options: { cwd } };
  const languages = ['lua', 'javascript', 'typescript', 'javascriptreact', 'typescriptreact'];
  return new LanguageClient('tidelock', 'tidelock', server, {
    documentSelector: languages.flatMap((language) =>
      ['file', 'untitled'].map((scheme) => ({ scheme, language })),
    ),
    initializationOptions: { canRun: true },
  });
}
