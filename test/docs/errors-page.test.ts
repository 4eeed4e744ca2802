/** The page of errors must quote messages that the source still contains. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { filesBelow, ROOT, SRC } from '../support/project-files.ts';

it('quotes only messages that exist', () => {
  const page = readFileSync(join(ROOT, 'docs/errors.md'), 'utf8');
  const fragments = [...page.matchAll(/^### `(.+)`$/gm)].flatMap(([, message = '']) => message.split(' … '));
  const code = filesBelow(SRC, /\.ts$/)
    .map((file) => readFileSync(file, 'utf8').replace(/^\s*(\/\/|\/?\*).*$/gm, ''))
    .join('\n');
  expect(fragments.length).toBeGreaterThan(30);
  expect(fragments.filter((fragment) => !code.includes(fragment))).toEqual([]);
});
