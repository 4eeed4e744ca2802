/**
 * `npm run site`: README, the manual and all files that they link to as static pages, for any host, with the page to try scripts in.
 * A link that leads nowhere ends the build.
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, extname, join, normalize, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { THEME } from '../../src/lab/picture/style.ts';
import { buildPlayground } from '../playground.ts';
import { makeFilm } from './film.ts';
import { type Entry, layout } from './layout.ts';
import { highlighted, render, type Section } from './markdown.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const SOURCE = join(ROOT, 'src/playground/site');
const PICTURES = new Set(['.svg', '.png']);

interface FoundSection extends Section {
  readonly page: string;
  readonly pageTitle: string;
}

/** The page with a run of the lab. */
const FILM: Entry = { title: 'A run of the lab', path: 'docs/picture/run.html' };

/** Where a file of the repository is in the site. */
function pathOf(file: string): string {
  if (file === 'README.md') return 'index.html';
  if (PICTURES.has(extname(file))) return file;
  return file.endsWith('.md') ? file.replace(/\.md$/, '.html') : `${file}.html`;
}

/** The pages that README names in its table, in its order. */
function pagesOf(readme: string): readonly Entry[] {
  const rows = readme.split('\n').filter((line) => line.startsWith('| '));
  const links = rows.flatMap((row) => [...row.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)]);
  return [
    { title: 'Start', path: 'index.html' },
    ...links.map(([, title = '', file = '']) => ({ title, path: pathOf(file) })),
    FILM,
  ];
}

export async function buildSite(folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  const pages = pagesOf(readFileSync(join(ROOT, 'README.md'), 'utf8'));
  const files = new Set(['README.md']);
  const index: FoundSection[] = [];
  for (const file of files) {
    const path = pathOf(file);
    const root = relative(dirname(path), '.').replace(/.$/, '$&/');
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    if (PICTURES.has(extname(file))) {
      copyFileSync(join(ROOT, file), join(folder, path));
      continue;
    }
    const address = (target: string): string => {
      const [name = '', anchor] = target.split('#');
      const linked = normalize(join(dirname(file), name));
      if (!existsSync(join(ROOT, linked)) || !statSync(join(ROOT, linked)).isFile())
        throw new Error(`${file} links to ${target}, which is no file`);
      files.add(linked);
      return `${root}${pathOf(linked)}${anchor === undefined ? '' : `#${anchor}`}`;
    };
    const source = readFileSync(join(ROOT, file), 'utf8');
    const { html, title, sections } = file.endsWith('.md')
      ? await render(source, { address, playground: `${root}play/index.html` })
      : codePage(file, source);
    writeFileSync(join(folder, path), layout({ path, title, html, root, pages }));
    index.push(...sections.map((section) => ({ ...section, page: path, pageTitle: title })));
  }
  writeFileSync(join(folder, 'search.json'), JSON.stringify(index));
  const film = await makeFilm(join(ROOT, 'docs/lab.md'), 'run.svg');
  const { path, title } = FILM;
  writeFileSync(join(folder, path), layout({ path, title, html: film.html, root: '../../', pages }));
  writeFileSync(join(folder, dirname(path), 'run.svg'), film.svg);
  await writeAssets(folder);
  await buildPlayground(join(folder, 'play'), '../index.html');
}

function codePage(
  file: string,
  source: string,
): { html: string; title: string; sections: readonly Section[] } {
  const code = highlighted(source.trimEnd(), extname(file).slice(1));
  return { title: file, sections: [], html: `<h1>${file}</h1><pre tabindex="0"><code>${code}</code></pre>` };
}

async function writeAssets(folder: string): Promise<void> {
  const style = THEME + readFileSync(join(SOURCE, 'site.css'), 'utf8');
  writeFileSync(join(folder, 'site.css'), (await transform(style, { loader: 'css', minify: true })).code);
  await build({
    entryPoints: [join(SOURCE, 'site.ts')],
    outfile: join(folder, 'site.js'),
    bundle: true,
    minify: true,
    target: 'es2022',
    format: 'iife',
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildSite(join(ROOT, 'site'));
