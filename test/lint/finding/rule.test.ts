import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { RULES } from '../../../src/lint.ts';

/** Rules that share the file of another one. */
const ELSEWHERE = 'unfamiliar-command missing-field';

it('has a file with its name in src/lint/rule, where nothing else is', () => {
  const files = readdirSync(new URL('../../../src/lint/rule', import.meta.url));
  const names = [...files.map((file) => file.replace('.ts', '')), ...ELSEWHERE.split(' ')];
  expect(names.sort()).toEqual(Object.keys(RULES).sort());
});

it('stands in the schema of the configuration, with the same words', () => {
  const schema = JSON.parse(readFileSync(new URL('../../../lint.schema.json', import.meta.url), 'utf8'));
  const texts = Object.entries<{ description: string }>(schema.definitions.rules.properties);
  expect(texts.map(([name, { description }]) => [name, description])).toEqual(
    Object.entries(RULES).map(([name, { summary }]) => [name, summary]),
  );
});
