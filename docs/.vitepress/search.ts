/**
 * Configures the site's search, which is MiniSearch (BM25) with one document for each section of a page.
 *
 * VitePress sends the functions in `options` and `searchOptions` to the browser as source code. They therefore can't use anything
 * that is defined outside them.
 */
import type { Options, SearchOptions } from 'minisearch';
import { readContents } from './contents.ts';

export interface Section {
  readonly anchor: string;
  /** The headings from the outermost to the section's own, as HTML. */
  readonly titles: string[];
  /** HTML. */
  readonly text: string;
}

/**
 * Splits text into stemmed words without stop words. A name such as `maxTtlMs` yields both itself and its parts. Headings and
 * queries also yield each pair of adjacent words, so that a phrase such as "race condition" scores higher than its words apart.
 * Other text yields only the pairs that a hyphen joins, such as "node-redis".
 *
 * @param field undefined for a query
 */
function tokenize(text: string, field?: string): string[] {
  const stopWords = new Set(
    `a about after all also am an and any are as at be been but by can could did do does doesn don for from had happens has have how i if in
    into is isn it its just ll me my need of on or our s should so some t than that the their them then there these they this to
    tidelock use ve want was way we what when where which while who why will with won would you your`.split(
      /\s+/,
    ),
  );
  // A query for a word on the left also finds the word on the right, which is the one that the manual uses.
  const synonyms = new Map(
    Object.entries({
      begin: 'start',
      config: 'option',
      configuration: 'option',
      disable: 'off',
      durable: 'persist',
      extend: 'renew',
      fast: 'benchmark',
      k8s: 'pod',
      kubernetes: 'pod',
      metrics: 'monitor',
      mutex: 'lock',
      performance: 'benchmark',
      prometheus: 'metrics',
      speed: 'benchmark',
      stub: 'mock',
      tutorial: 'start',
      unlock: 'release',
    }),
  );
  const irregular = new Map(
    Object.entries({ linter: 'lint', debugger: 'debug', held: 'hold', lost: 'lose' }),
  );
  const stem = (word: string): string => {
    const singular = word.length < 4 ? word : word.replace(/ies$/, 'y').replace(/(?<![siu])s$/, '');
    return (irregular.get(singular) ?? singular)
      .replace(/(?<=\w{4})(ation|ion|[ae]nce|ent|ment)$|(?<=\w{3})(ing|ed)$/, '')
      .replace(/(?<=\w{4})(ate?|y)$/, '')
      .replace(/(?<=\w{3})e$/, '')
      .replace(/([bgmnpt])\1$/, '$1');
  };
  const all = text.match(/[\p{L}\p{N}_]+/gu) ?? [];
  const meaningful = all.filter((word) => !stopWords.has(word.toLowerCase()));
  const words = meaningful.length === 0 ? all : meaningful;
  const stems = words.map((word) => stem(word.toLowerCase()));
  const pairs = stems.slice(1).map((second, index) => `${stems[index]} ${second}`);
  if (field === undefined) {
    const alternatives = words.flatMap((word) => synonyms.get(word.toLowerCase()) ?? []).map(stem);
    return [...new Set([...pairs, ...alternatives, ...stems])];
  }
  const parts = words
    .map((word) => word.split(/(?<=[a-z])(?=[A-Z])|_/))
    .flatMap((each) => (each.length === 1 ? [] : each.map((part) => stem(part.toLowerCase()))));
  if (field === 'title' || field === 'summary') return [...stems, ...parts, ...pairs];
  const compounds = pairs.filter((_, index) => text.includes(`${words[index]}-${words[index + 1]}`));
  return [...stems, ...parts, ...compounds];
}

/** Returns the plain text of one field of a section. */
function extractField(section: Record<string, string>, field: string): string {
  if (field === 'id' || field === 'title' || field === 'titles') return section[field]!;
  const patterns: Record<string, RegExp> = {
    summary: /<header>[\s\S]*?<\/header>/g,
    names: /<tr>\s*<td[^>]*>[\s\S]*?<\/td>/g,
    code: /<pre[\s\S]*?<\/pre>/g,
  };
  const html = section.text ?? '';
  const pattern = patterns[field];
  const selected = pattern
    ? (html.match(pattern)?.join(' ') ?? '')
    : html.replace(/<pre[\s\S]*?<\/pre>/g, ' ');
  return selected.replace(/<\/?span[^>]*>/g, '').replace(/<[^>]*>|&#?\w+;/g, ' ');
}

export const options = {
  /** `summary` is the page's line in the table of contents, and `names` is the first column of tables. */
  fields: ['title', 'titles', 'summary', 'names', 'text', 'code'],
  tokenize,
  extractField,
} satisfies Options;

export const searchOptions = {
  boost: { title: 3, titles: 1, summary: 2.5, names: 2, text: 2.5, code: 0.5 },
  // Only the last word can be unfinished, and only long words are likely to contain a typo.
  prefix: (term, index, terms) => index === terms.length - 1 && term.length > 1,
  fuzzy: (term) => (term.length > 5 && !term.includes(' ') ? 1 : false),
  weights: { prefix: 0.3, fuzzy: 0.15 },
  // BM25 measures rarity within each field, so it overrates these words when they are in a heading.
  boostTerm: (term) =>
    /^((lua|mak|redis|run|script|server|set|support|test|work)( |$))+$/.test(term) ? 0.25 : 1,
  // Guides and recipes rank above the reference, and both rank above the pages for contributors.
  boostDocument: (id: string) => {
    if (/^\/(CHANGELOG|CONTRIBUTING|docs\/upgrading)\./.test(id)) return 0.3;
    if (!id.startsWith('/docs/') || id.startsWith('/docs/reference/lab.')) return 0.5;
    return id.startsWith('/docs/reference/') ? 0.7 : 1;
  },
} satisfies SearchOptions;

const HEADING = /<h([1-6]) id="([^"]*)"[^>]*>(.*?)<a class="header-anchor".*?<\/h\1>/;

/** Splits a rendered page at its headings. The first section gets the page's entry in the table of contents, and the others its group. */
export function splitIntoSections(path: string, html: string): Section[] {
  if (/\/stage\/docs\/(?:[^/]+\/)?README\.md$/.test(path)) return [];
  const entry = readContents().find((each) => path.endsWith(`/stage/${each.path}`));
  const summary = entry ? `<header>${entry.group}. ${entry.title}: ${entry.description}</header>` : '';
  const [, ...pieces] = html
    .replace(/<p class="run-sample">.*?<\/p>|<span class="lang">\w*/g, '')
    .split(HEADING);
  const sections: Section[] = [];
  let titles: string[] = [];
  for (let index = 0; index < pieces.length; index += 4) {
    const [level, anchor = '', title = '', text = ''] = pieces.slice(index, index + 4);
    titles = [...titles.slice(0, Number(level) - 1), title.replace(/<[^>]*>/g, '').trim()];
    if (index === 0 || text.trim() !== '')
      sections.push({ anchor, titles, text: `${index === 0 ? summary : (entry?.group ?? '')} ${text}` });
  }
  return sections;
}
