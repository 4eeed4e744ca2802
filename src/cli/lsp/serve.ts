/** Connects the language server with the editor that has started this process. */
import { createConnection } from 'vscode-languageserver/node';
import { startServer } from '../../editor/server/server.ts';
import { boundYoungGeneration } from '../serve/young-generation.ts';

/** Resolves at once: the connection keeps the process alive until the editor ends it. @throws Error in a terminal */
export async function serveLanguage(): Promise<void> {
  if (process.stdin.isTTY)
    throw new Error('an editor starts this, and talks to it: docs/editors.md says how');
  boundYoungGeneration();
  const connection = createConnection(process.stdin, process.stdout);
  // What a library prints would end the conversation: to the editor, standard output is the protocol.
  console.log = console.error;
  startServer(connection);
}
