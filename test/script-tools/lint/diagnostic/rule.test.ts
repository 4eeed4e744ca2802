import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { renderLintSchema } from '../../../../docs/generator/lint-schema.ts';
import { RULES } from '../../../../src/lint.ts';
import { FUZZ_RULES } from '../../../../src/script-tools/lint/rule-table.ts';

/** Rules that are implemented in another rule's file. */
const RULES_WITHOUT_FILE = 'unfamiliar-command missing-field';

it('src/script-tools/lint/rule contains exactly one file per rule, named after it', () => {
  const files = readdirSync(new URL('../../../../src/script-tools/lint/rule', import.meta.url));
  const names = [...files.map((file) => file.replace('.ts', '')), ...RULES_WITHOUT_FILE.split(' ')];
  expect(names.sort()).toEqual(Object.keys(RULES).sort());
});

it('lint.schema.json is current', () => {
  const text = readFileSync(new URL('../../../../lint.schema.json', import.meta.url), 'utf8');
  expect(text.replaceAll('\r\n', '\n'), 'run: npm run docs').toBe(renderLintSchema());
});

it('lint.schema.json lists every rule with its summary', () => {
  const schema = JSON.parse(readFileSync(new URL('../../../../lint.schema.json', import.meta.url), 'utf8'));
  const texts = Object.entries<{ description: string }>(schema.definitions.rules.properties);
  expect(texts.map(([name, { description }]) => [name, description])).toEqual([
    ...Object.entries(RULES).map(([name, { summary }]) => [name, summary]),
    ...Object.keys(FUZZ_RULES).map((name) => [name, expect.stringContaining('tidelock fuzz')]),
  ]);
});

/** The rules that 0.2 turned on. Adding one would fail the CI of projects that haven't changed. */
const ON_BY_DEFAULT = `syntax first-line library unknown-global global-write unknown-function type-error
  unknown-command not-in-script command-arguments too-new refused-by-target refused-key
  write-in-readonly endless-loop not-checked byte-order-mark differs-on-target value-in-keys
  missing-argument unused-position never-equal string-order always-true lost-in-reply
  fraction-argument lost-digits position-zero flat-list unpack-limit empty-list empty-range
  unused-result missing-key one-reply id-as-number json-round-trip empty-object lost-error
  lost-expiry no-expiry slow-command unfamiliar-command unused-local unreachable debugging`.split(/\s+/);

it('makes every rule that was added after 0.2 opt-in', () => {
  const on = Object.entries(RULES).flatMap(([name, { isOptional }]) => (isOptional ? [] : [name]));
  expect(on).toEqual(ON_BY_DEFAULT);
});
