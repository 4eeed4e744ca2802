/** The language server. It answers the editor's requests, and publishes diagnostics whenever a document changes. */
import {
  type ClientCapabilities,
  CodeActionKind,
  type Connection,
  DidChangeWatchedFilesNotification,
  ErrorCodes,
  type InitializeParams,
  type InitializeResult,
  MessageType,
  ResponseError,
  ShowMessageNotification,
  type TextDocumentPositionParams,
  TextDocumentSyncKind,
  TextDocuments,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { VERSION } from '../../../base/package-version.ts';
import { describeSystemError } from '../../../base/system-error.ts';
import { CONFIG_FILE_NAME } from '../../project/check/config-file.ts';
import type { FilePlace } from '../../project/embedded/source/file-position.ts';
import { isSourceFile } from '../../project/embedded/source/script-selector.ts';
import { CheckQueue } from './check-queue.ts';
import { codeLenses } from './feature/code-lens.ts';
import { completions, withDocumentation } from './feature/completion.ts';
import { findDefinition } from './feature/definition.ts';
import { lintOpenFile, toDiagnostics } from './feature/diagnostic.ts';
import { hover } from './feature/hover.ts';
import { LastDiagnostics } from './feature/last-diagnostics.ts';
import { codeActions } from './feature/quick-fix.ts';
import { references } from './feature/reference.ts';
import { rename } from './feature/rename.ts';
import { readParameterNames } from './feature/script-argument.ts';
import { signatureHelp } from './feature/signature-help.ts';
import { fromLspPosition, pathOf } from './project/location.ts';
import { OpenFiles } from './project/open-files.ts';
import { Project } from './project/project.ts';

const CAPABILITIES: InitializeResult['capabilities'] = {
  textDocumentSync: { openClose: true, change: TextDocumentSyncKind.Incremental, save: true },
  completionProvider: { triggerCharacters: ["'", '"', '.', ':'], resolveProvider: true },
  signatureHelpProvider: { triggerCharacters: ['(', ','] },
  codeActionProvider: { codeActionKinds: [CodeActionKind.QuickFix] },
  hoverProvider: true,
  definitionProvider: true,
  referencesProvider: true,
  renameProvider: true,
  workspace: { workspaceFolders: { supported: true } },
};

/** The LSP lifecycle state, and the capabilities of the editor. */
interface Session {
  phase: 'new' | 'running' | 'shut down';
  client: ClientCapabilities;
}

export function startServer(connection: Connection): void {
  const documents = new TextDocuments(TextDocument);
  const files = new OpenFiles(documents);
  // `connection.window` would send a request and wait for a response, so send a notification instead.
  const project = new Project(files, (message) =>
    connection.sendNotification(ShowMessageNotification.type, { type: MessageType.Warning, message }),
  );
  const last = new LastDiagnostics();
  const checks = new CheckQueue(publish, (error) => connection.console.error(describeSystemError(error)));

  async function publish(path: string): Promise<void> {
    const document = files.documentOf(path);
    if (document === undefined) return;
    const { uri, version } = document;
    const lines = files.linesOf(path);
    const linted = lintOpenFile(path, project);
    const found = toDiagnostics(path, linted, project);
    const compiles = !linted.some(({ isFatal }) => isFatal);
    const diagnostics = isSourceFile(path)
      ? found
      : last.update(path, { lines, diagnostics: found }, compiles);
    connection.sendDiagnostics({ uri, version, diagnostics: [...diagnostics] });
  }

  /**
   * Handles changes on disk by rechecking the open files that belong to the same scripts, or all of them if the
   * configuration changed.
   */
  function onFilesChanged(changed: readonly string[]): void {
    project.refresh();
    const isConfiguration = changed.some((path) => path.endsWith(`/${CONFIG_FILE_NAME}`));
    const wholes = new Set(changed.flatMap((path) => project.luaIndexFor(path).scriptsIncluding(path)));
    for (const path of files.paths)
      if (
        isConfiguration ||
        project
          .luaIndexFor(path)
          .scriptsIncluding(path)
          .some((whole) => wholes.has(whole))
      )
        checks.add(path);
  }

  const session: Session = { phase: 'new', client: {} };
  initialize(connection, project, session);
  registerRequestHandlers(connection, project, session);
  connection.onDidChangeWatchedFiles(({ changes }) => onFilesChanged(changes.map(({ uri }) => pathOf(uri))));
  documents.onDidSave(({ document }) => onFilesChanged([files.pathOf(document.uri)]));
  documents.onDidOpen(({ document }) => files.add(document));
  documents.onDidChangeContent(({ document }) => {
    if (session.phase === 'running') checks.add(files.pathOf(document.uri));
  });
  documents.onDidClose(({ document }) => {
    last.forget(files.pathOf(document.uri));
    files.remove(document);
    connection.sendDiagnostics({ uri: document.uri, diagnostics: [] });
  });
  documents.listen(connection);
  connection.listen();
}

function initialize(connection: Connection, project: Project, session: Session): void {
  connection.onInitialize((params) => {
    session.phase = 'running';
    session.client = params.capabilities;
    project.setWorkspaceFolders(directoriesOf(params));
    // Our VS Code extension sets this option, because it has commands to run and debug scripts.
    const canRun = params.initializationOptions?.canRun === true;
    const capabilities = { ...CAPABILITIES, ...(canRun && { codeLensProvider: {} }) };
    return { capabilities, serverInfo: { name: 'tidelock', version: VERSION } };
  });
  connection.onInitialized(() => {
    const watchers = [{ globPattern: '**/*.lua' }, { globPattern: `**/${CONFIG_FILE_NAME}` }];
    if (session.client.workspace?.didChangeWatchedFiles?.dynamicRegistration === true)
      connection.client.register(DidChangeWatchedFilesNotification.type, { watchers });
  });
  connection.onShutdown(() => {
    session.phase = 'shut down';
  });
}

function directoriesOf({ workspaceFolders, rootUri }: InitializeParams): readonly string[] {
  const uris = workspaceFolders?.map(({ uri }) => uri) ?? (rootUri ? [rootUri] : []);
  return uris.map((uri) => pathOf(uri).replace(/\/$/, ''));
}

function registerRequestHandlers(connection: Connection, project: Project, session: Session): void {
  const at = ({ textDocument, position }: TextDocumentPositionParams): FilePlace =>
    fromLspPosition(project.files.pathOf(textDocument.uri), position);
  /** Wraps a handler so that it rejects requests before `initialize` and after `shutdown`, as the protocol requires. */
  const whileRunning =
    <Params, Result>(answer: (params: Params) => Result) =>
    (params: Params): Result => {
      if (session.phase === 'running') return answer(params);
      throw session.phase === 'new'
        ? new ResponseError(ErrorCodes.ServerNotInitialized, 'send initialize first')
        : new ResponseError(ErrorCodes.InvalidRequest, 'the server has been shut down');
    };
  const hasMarkdown = (formats: readonly string[] | undefined): boolean =>
    formats?.includes('markdown') === true;
  connection.onCompletion(whileRunning(async (params) => [...(await completions(at(params), project))]));
  connection.onCompletionResolve(
    whileRunning((item) =>
      withDocumentation(
        item,
        hasMarkdown(session.client.textDocument?.completion?.completionItem?.documentationFormat),
      ),
    ),
  );
  connection.onSignatureHelp(whileRunning((params) => signatureHelp(at(params), project)));
  connection.onHover(
    whileRunning((params) =>
      hover(at(params), project, hasMarkdown(session.client.textDocument?.hover?.contentFormat)),
    ),
  );
  connection.onDefinition(whileRunning((params) => findDefinition(at(params), project)));
  connection.onReferences(whileRunning(async (params) => [...(await references(at(params), project))]));
  connection.onRenameRequest(whileRunning((params) => rename(at(params), params.newName, project)));
  connection.onCodeAction(
    whileRunning(async ({ textDocument, context }) => [
      ...(await codeActions(project.files.pathOf(textDocument.uri), context.diagnostics, project)),
    ]),
  );
  connection.onRequest(
    'tidelock/words',
    whileRunning(({ program }: { readonly program: string }) => readParameterNames(program)),
  );
  connection.onCodeLens(
    whileRunning(({ textDocument }) => [...codeLenses(project.files.pathOf(textDocument.uri), project)]),
  );
}
