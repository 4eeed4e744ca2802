/** The reference page of lint rules: its samples do what it says, and it is up to date. */
import { describe, expect, it } from 'vitest';
import { renderLintRules } from '../../docs/generator/lint-rules.ts';
import { SAMPLES } from '../../docs/generator/lint-samples.ts';
import { type Finding, lintProject, lintScript, RULES, type RuleName } from '../../src/lint.ts';
import { readProjectFile } from '../support/project-files.ts';

/** Lints one of a rule's samples with that rule turned on. */
async function lintSample(name: RuleName, which: 'bad' | 'good'): Promise<readonly Finding[]> {
  const { target, isJavaScript, [which]: source } = SAMPLES[name];
  const options = { rules: { [name]: RULES[name].severity }, ...(target && { target }) };
  if (!isJavaScript) return lintScript(source, options);
  const { diagnostics } = await lintProject(['app.js'], { ...options, contents: { 'app.js': source } });
  return diagnostics;
}

describe.each(Object.keys(RULES) as RuleName[])('the rule %s', (name) => {
  it('reports its incorrect sample, and no other rule does', async () => {
    expect((await lintSample(name, 'bad')).map(({ rule }) => rule)).toEqual([name]);
  });

  it('accepts its correct sample', async () => {
    expect(await lintSample(name, 'good')).toEqual([]);
  });
});

it('docs/reference/lint-rules.md is up to date', () => {
  const page = readProjectFile('docs/reference/lint-rules.md');
  expect(page, 'run: npm run docs').toBe(renderLintRules());
});
