/** Makes HTML of a page of the manual: links between files become links between pages, and examples can be tried in place. */

import { StreamLanguage } from '@codemirror/language';
import { typescript } from '@codemirror/legacy-modes/mode/javascript';
import { lua } from '@codemirror/legacy-modes/mode/lua';
import { shell } from '@codemirror/legacy-modes/mode/shell';
import { classHighlighter, highlightCode, tags } from '@lezer/highlight';
import MarkdownIt from 'markdown-it';
import { linkOf } from '../../src/playground/page/address.ts';

/** A part of a page, for the search. */
export interface Section {
  readonly anchor: string;
  readonly title: string;
  readonly text: string;
}

export interface Rendered {
  readonly html: string;
  readonly title: string;
  readonly sections: readonly Section[];
}

export interface PageContext {
  /** Where a link of the page leads in the site. @throws Error if there is nothing */
  readonly address: (target: string) => string;
  /** Where the page to try scripts in is, from here. */
  readonly playground: string;
}

const LANGUAGES = {
  lua: StreamLanguage.define(lua),
  ts: StreamLanguage.define({ ...typescript, tokenTable: { property: tags.propertyName } }),
  sh: StreamLanguage.define(shell),
} as const;

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

export function highlighted(code: string, language: string): string {
  const known = Object.hasOwn(LANGUAGES, language)
    ? LANGUAGES[language as keyof typeof LANGUAGES]
    : undefined;
  if (known === undefined) return escaped(code);
  let html = '';
  const text = (part: string, classes: string): void => {
    html += classes === '' ? escaped(part) : `<span class="${classes}">${escaped(part)}</span>`;
  };
  highlightCode(code, known.parser.parse(code), classHighlighter, text, () => void (html += '\n'));
  return html;
}

/**
 * Stands before a script: what it is called with, as behind `tidelock eval`, and after bars the commands that fill the data:
 * `<!-- try apples pears , 2 | SET apples 7 | SET pears 1 -->`
 */
const TRY = /^<!-- try ?(.*?) -->$/;

export async function render(source: string, { address, playground }: PageContext): Promise<Rendered> {
  const markdown = new MarkdownIt({ html: true });
  const tokens = markdown.parse(source, {});
  const sections: { anchor: string; title: string; text: string }[] = [];
  const anchors = new Map<string, number>();
  for (const [i, token] of tokens.entries()) {
    if (token.type === 'heading_open') {
      const title = plainText(tokens[i + 1]?.children ?? []);
      const anchor = anchorOf(title, anchors);
      token.attrSet('id', anchor);
      sections.push({ anchor, title, text: '' });
    }
    const section = sections.at(-1);
    if (section === undefined) continue;
    if (token.type === 'inline' && tokens[i - 1]?.type !== 'heading_open')
      section.text += ` ${plainText(token.children ?? [])}`;
    if (token.type === 'fence') section.text += ` ${token.content}`;
    for (const child of token.children ?? [])
      for (const name of ['href', 'src']) {
        const target = child.attrGet(name);
        if (target !== null && !/^(https?:|#|mailto:)/.test(`${target}`))
          child.attrSet(name, address(`${target}`));
      }
  }
  const links = new Map<number, string>();
  for (const [i, token] of tokens.entries()) {
    const wish = TRY.exec(tokens[i - 1]?.content.trim() ?? '')?.[1];
    if (token.type !== 'fence') continue;
    const typed = typedIn(token.content);
    if (wish !== undefined) links.set(i, await linkOf(callOf(token.content, wish)));
    else if (typed !== '') links.set(i, await linkOf({ ...NOTHING, typed }));
  }
  markdown.renderer.rules.fence = (all, i) => {
    const { content, info } = all[i] as (typeof all)[number];
    const block = `<pre tabindex="0"><code>${highlighted(content.trimEnd(), info.trim())}</code></pre>`;
    const link = links.get(i);
    return link === undefined
      ? block
      : `<div class="example">${block}<a class="try" href="${playground}${link}">Run it here</a></div>\n`;
  };
  const html = markdown.renderer.render(tokens, markdown.options, {});
  return {
    html: html
      .replaceAll('<table>', '<div class="table" tabindex="0"><table>')
      .replaceAll('</table>', '</table></div>'),
    title: sections[0]?.title ?? '',
    sections,
  };
}

const NOTHING = {
  script: '',
  keys: '',
  args: '',
  data: '',
  functionName: '',
  server: '',
  nowMs: 1_767_225_600_000,
};

/** The commands that redis-cli sends in an example of the shell, without its options. */
function typedIn(shell: string): string {
  const lines = [...shell.matchAll(/^redis-cli (?:-c |-[hpn] \S+ )*([a-z].*)$/gim)];
  return lines.map(([, command = '']) => command.replace(/ +#.*$/, '')).join('\n');
}

function callOf(script: string, wish: string): Parameters<typeof linkOf>[0] {
  const [words = '', ...data] = wish.split(' | ');
  const [keys = '', args = ''] = words.split(/(?:^| ), /);
  return {
    ...NOTHING,
    script: script.trimEnd(),
    keys,
    args,
    data: data.join('\n'),
  };
}

function plainText(tokens: readonly { readonly type: string; readonly content: string }[]): string {
  return tokens.map(({ type, content }) => (type === 'softbreak' ? ' ' : content)).join('');
}

/** As GitHub does it, so that links into pages work in both places. */
function anchorOf(title: string, known: Map<string, number>): string {
  const anchor = title
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');
  const count = known.get(anchor) ?? 0;
  known.set(anchor, count + 1);
  return count === 0 ? anchor : `${anchor}-${count}`;
}
