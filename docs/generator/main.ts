/** Writes every generated file. Run `npm run docs`, also after a merge conflict in one of them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { renderCommandsPage } from './commands-page.ts';
import { renderLintRules } from './lint-rules.ts';
import { renderLintSchema } from './lint-schema.ts';
import { renderLockPermissions } from './lock-permissions.ts';
import { renderLockSetups } from './lock-setups.ts';
import { renderReference } from './reference.ts';
import { renderReplyTypes } from './reply-types.ts';

function write(path: string, text: string): void {
  writeFileSync(new URL(`../../${path}`, import.meta.url), text);
}

write('docs/embedded/commands.md', renderCommandsPage());
const deployments = 'docs/reference/lock-deployments.md';
write(deployments, renderLockSetups(readFileSync(new URL(`../../${deployments}`, import.meta.url), 'utf8')));
write('docs/reference/lock-permissions.md', renderLockPermissions());
write('docs/reference/lint-rules.md', renderLintRules());
write('lint.schema.json', renderLintSchema());
// The reference documents these types, so it comes after them.
write('src/embedded/engine/reply-type.ts', renderReplyTypes());
for (const [file, text] of await renderReference()) write(`docs/reference/${file}`, text);
