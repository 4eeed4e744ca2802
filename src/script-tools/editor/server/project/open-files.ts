/** The files that are open in the editor, including unsaved changes, keyed by path instead of by URI. */
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { pathOf, uriOf } from './location.ts';

export class OpenFiles {
  readonly #documents: TextDocuments<TextDocument>;
  /** Maps each path to the editor's own URI for it, which may be encoded differently from the one we would build. */
  readonly #uriByPath = new Map<string, string>();

  constructor(documents: TextDocuments<TextDocument>) {
    this.#documents = documents;
  }

  add({ uri }: TextDocument): void {
    this.#uriByPath.set(this.pathOf(uri), uri);
  }

  remove({ uri }: TextDocument): void {
    this.#uriByPath.delete(this.pathOf(uri));
  }

  /**
   * Returns the path for a URI. An untitled document that isn't Lua gets the extension `.ts`, so that it is read as
   * source code.
   */
  pathOf(uri: string): string {
    const path = pathOf(uri);
    const isNamed = path !== uri || /\.\w+$/.test(path);
    return isNamed || this.#documents.get(uri)?.languageId === 'lua' ? path : `${path}.ts`;
  }

  get paths(): readonly string[] {
    return [...this.#uriByPath.keys()];
  }

  uriOf(path: string): string {
    return this.#uriByPath.get(path) ?? uriOf(path);
  }

  documentOf(path: string): TextDocument | undefined {
    return this.#documents.get(this.#uriByPath.get(path) ?? '');
  }

  /**
   * Returns a file's text, adjusted so that our lines and columns match the editor's. A byte-order mark becomes a
   * space, and a lone CR, which ends a line in the protocol, becomes LF.
   */
  textOf(path: string): string | undefined {
    return this.documentOf(path)
      ?.getText()
      .replace(/\r(?!\n)/g, '\n')
      .replace(/^\uFEFF(#.*|--.*)?/, (_, head = '') => (head === '' ? ' ' : `${head} `));
  }

  linesOf(path: string): readonly string[] {
    return (this.textOf(path) ?? '').split(/\r\n|\r|\n/);
  }
}
