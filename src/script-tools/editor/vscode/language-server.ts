/**
 * Starts the language server from the copy of tidelock in the user's project. If tidelock isn't installed there, the
 * user is told so as soon as they open a Redis script.
 */
import type { Disposable, TextDocument } from 'vscode';
import { findTidelockCli, hasSubcommand } from './installed-tidelock.ts';
import type { NotifyOnce, VsCodeApi } from './vscode-api.ts';

export interface Client {
  start(): Promise<void>;
  stop(): Promise<void>;
  sendRequest(method: string, params: object): Promise<unknown>;
}

/** Asks the language server for the names of a script's keys and arguments, such as `stock , count`. */
export async function requestParameterNames(
  client: Client | undefined,
  program: string,
): Promise<string | undefined> {
  const names = await client?.sendRequest('tidelock/words', { program }).catch(() => undefined);
  return typeof names === 'string' ? names : undefined;
}

/** Creates a language client whose server is the given Node module, running in the given directory. */
export type ConnectClient = (module: string, directory: string) => Client;

export const NOT_INSTALLED_MESSAGE =
  'To check and debug Redis scripts, install tidelock in this project: npm install --save-dev tidelock';
export const TIDELOCK_TOO_OLD_MESSAGE =
  'The version of tidelock in this project has no language server. To upgrade, run: npm install --save-dev tidelock@latest';

const REDIS_CALL_PATTERN = /\b(?:redis|server)\.p?call\b/;

/** Resolves to the running client, or to undefined if the project has no tidelock with a language server. */
export async function startLanguageServer(
  { workspace }: VsCodeApi,
  connect: ConnectClient,
  {
    tell: notifyOnce,
    subscriptions,
  }: { readonly tell: NotifyOnce; readonly subscriptions: { push(each: Disposable): unknown } },
): Promise<Client | undefined> {
  const tellAtScript = (message: string): undefined => {
    const look = (document: TextDocument): void => {
      if (REDIS_CALL_PATTERN.test(document.getText())) notifyOnce(message);
    };
    workspace.textDocuments.forEach(look);
    subscriptions.push(workspace.onDidOpenTextDocument(look));
  };
  for (const { uri } of workspace.workspaceFolders ?? []) {
    const module = findTidelockCli(uri.fsPath);
    if (module === undefined) continue;
    if (!(await hasSubcommand(module, 'lsp'))) return tellAtScript(TIDELOCK_TOO_OLD_MESSAGE);
    const client = connect(module, uri.fsPath);
    await client.start();
    return client;
  }
  return tellAtScript(NOT_INSTALLED_MESSAGE);
}
