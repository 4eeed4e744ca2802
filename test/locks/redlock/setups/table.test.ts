/** The table of lock setups, and the documents that must agree with the code. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { renderLockSetups } from '../../../../docs/generator/lock-setups.ts';
import { ManualWorld } from '../../../../src/base/world.ts';
import { ROOT, readProjectFile, withSlashes } from '../../../support/project-files.ts';
import { SEED } from '../../../support/seed.ts';
import { allSetups, pairsOf, pairwiseSetups, REFUSED, refusalOf } from './table.ts';

it(`the sampled lock setups cover every pair of option values and every unsupported combination (seed ${SEED})`, () => {
  const world = new ManualWorld({ seed: Number(SEED) });
  const chosen = pairwiseSetups(() => world.random());
  const pairsIn = (setups: typeof chosen) =>
    new Set(setups.filter((setup) => !refusalOf(setup)).flatMap(pairsOf));
  expect(pairsIn(chosen)).toEqual(pairsIn(allSetups()));
  expect(chosen.map(refusalOf)).toEqual(expect.arrayContaining(REFUSED.map(({ error }) => error)));
});

it("the manual's tables of exceptions are up to date", () => {
  const page = readProjectFile('docs/reference/lock-deployments.md');
  expect(page, 'run: npm run docs').toBe(renderLockSetups(page));
});

it('lua/locks/README.md lists every lock script', () => {
  const page = readProjectFile('lua/locks/README.md').split('## Audit the code')[1];
  const files = readdirSync(join(ROOT, 'lua/locks'), { recursive: true, encoding: 'utf8' }).map(withSlashes);
  expect(files.filter((name) => name.endsWith('.lua') && !page?.includes(`\`${name}\``))).toEqual([]);
});

it("the README's table of reasons has a row for each function that check.lua tries, in the same order", () => {
  const namesIn = (file: string, pattern: RegExp) =>
    [...readProjectFile(file).matchAll(pattern)].map(([, name]) => name);
  const reasons = namesIn('lua/locks/check/reasons.lua', /^ {2}\{ '(\w+)', \1 \},$/gm);
  expect(reasons.length).toBeGreaterThan(0);
  expect(namesIn('lua/locks/README.md', /^\| `(\w+)` \|/gm)).toEqual(reasons);
});

const filesIn = (directory: string) =>
  readdirSync(join(ROOT, 'src/locks/redlock', directory)).map((name) => `${directory}/${name}`);

it('lua/locks/README.md lists every file in core and message', () => {
  const page = readProjectFile('lua/locks/README.md');
  expect(['core', 'message'].flatMap(filesIn).filter((file) => !page.includes(`\`${file}\``))).toEqual([]);
});

it('core, message and script import no other lock code', () => {
  const importsOther = (file: string) =>
    /from '\.\.\/(?!\.\.\/|message\/|script\/)/.test(readProjectFile(`src/locks/redlock/${file}`));
  expect(['core', 'message', 'script'].flatMap(filesIn).filter(importsOther)).toEqual([]);
});
