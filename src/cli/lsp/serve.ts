/** Connects the language server to the editor that started this process. */
import { createConnection } from 'vscode-languageserver/node';
import { startServer } from '../../script-tools/editor/server/server.ts';
import { limitYoungGeneration } from '../serve/young-generation.ts';

/**
 * Resolves immediately. The connection keeps the process alive until the editor closes it.
 * @throws Error if standard input is a terminal
 */
export async function serveLsp(): Promise<void> {
  if (process.stdin.isTTY)
    throw new Error(
      'the language server is started by your editor, not from a terminal: see docs/script-tools/editors.md for the setup',
    );
  limitYoungGeneration();
  const connection = createConnection(process.stdin, process.stdout);
  // Standard output carries the protocol, so anything that a library logs there would corrupt it.
  console.log = console.error;
  startServer(connection);
}
