/** The files that an editor has open: their texts, saved or not, under the paths that everything else here uses. */
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { pathOf, uriOf } from './location.ts';

export class OpenFiles {
  readonly #documents: TextDocuments<TextDocument>;
  /** The editor's own URIs, which may be written otherwise than ours. */
  readonly #uris = new Map<string, string>();

  constructor(documents: TextDocuments<TextDocument>) {
    this.#documents = documents;
  }

  add({ uri }: TextDocument): void {
    this.#uris.set(this.pathOf(uri), uri);
  }

  remove({ uri }: TextDocument): void {
    this.#uris.delete(this.pathOf(uri));
  }

  /** A text without a name gets the ending that says what it is. */
  pathOf(uri: string): string {
    const path = pathOf(uri);
    const isNamed = path !== uri || /\.\w+$/.test(path);
    return isNamed || this.#documents.get(uri)?.languageId === 'lua' ? path : `${path}.ts`;
  }

  get paths(): readonly string[] {
    return [...this.#uris.keys()];
  }

  uriOf(path: string): string {
    return this.#uris.get(path) ?? uriOf(path);
  }

  documentOf(path: string): TextDocument | undefined {
    return this.#documents.get(this.#uris.get(path) ?? '');
  }

  /**
   * The text, changed so that our lines and columns are the editor's: a byte-order mark becomes a space, and a lone CR, which
   * ends a line in the protocol, becomes LF.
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
