/** Renders option tables, so that options which several types or commands share are described once. */
import { table } from './markdown.ts';

/** The cells of a table row. The first is the option's name, and the last is its description. */
export type Row = readonly string[];

/** Repeating a few short rows is easier on the reader than a link. Shared rows become a link once they reach either limit. */
const MIN_LINKED_ROWS = 5;
const MIN_LINKED_CHARACTERS = 200;

const descriptionOf = (row: Row): string => row.at(-1) ?? '';

/** A property is the same row in a type where it is optional, and on a page whose links to it need a file name. */
const keyOf = ([name = '', ...cells]: Row): string =>
  JSON.stringify([name.replace('?', ''), ...cells]).replace(/\]\([\w-]+\.md#/g, '](#');

/** Required options stay in every table, and so do rows that have no description to link to. */
const isLinkable = (row: Row): boolean => descriptionOf(row) !== '' && !row.includes('Required');

const isWorthLinking = (rows: readonly Row[]): boolean =>
  rows.length >= MIN_LINKED_ROWS || rows.map(descriptionOf).join('').length >= MIN_LINKED_CHARACTERS;

export class OptionTables {
  /** The rows that have been printed, by the Markdown link to their section. */
  #printed = new Map<string, ReadonlySet<string>>();

  /** Ends a page. Later pages link to its tables by this file name. */
  endPage(file: string): void {
    this.#printed = new Map(
      [...this.#printed].map(([link, keys]) => [link.replace('](#', `](${file}#`), keys]),
    );
  }

  /**
   * Returns a table, followed by a sentence for each earlier section that has already described some of its rows.
   * @param link The Markdown link by which later tables refer to this one.
   * @param noun What the rows are, in the plural.
   */
  render(link: string, noun: string, head: readonly string[], rows: readonly Row[]): readonly string[] {
    const sentences: string[] = [];
    let own = rows;
    for (let shared = this.#mostShared(own); shared !== undefined; shared = this.#mostShared(own)) {
      const { source, linked } = shared;
      own = own.filter((row) => !linked.includes(row));
      const also = own.length > 0 || sentences.length > 0 ? 'also ' : '';
      sentences.push(`It ${also}has these ${noun} of ${source}: ${linked.map(([name]) => name).join(', ')}.`);
    }
    this.#printed.set(link, new Set(own.map(keyOf)));
    return [table(head, own), ...sentences];
  }

  /** Finds the earlier section that has printed the most of these rows. */
  #mostShared(rows: readonly Row[]): { source: string; linked: readonly Row[] } | undefined {
    const linkable = rows.filter(isLinkable);
    return [...this.#printed]
      .map(([source, keys]) => ({ source, linked: linkable.filter((row) => keys.has(keyOf(row))) }))
      .filter(({ linked }) => isWorthLinking(linked))
      .toSorted((a, b) => b.linked.length - a.linked.length)[0];
  }
}
