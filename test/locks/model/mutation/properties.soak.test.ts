/** The property tests for clock drift and failover must each catch these mistakes alone, with their default seed. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Edit } from './client-mutant.ts';
import { ROOT } from './core.ts';

const MISTAKES = [
  {
    name: 'a holder ignores its wall clock',
    file: 'validity.ts',
    edit: ['Math.max(now.wallMs - since.wallMs, ', 'Math.max(0, '],
    test: 'clock-drift',
  },
  {
    name: 'an extension counts from its reply',
    file: 'deadline.ts',
    edit: ['this.#lease = ballot.lease', 'this.#lease = { ...ballot.lease, since: now }'],
    test: 'clock-drift',
  },
  {
    name: 'half the grace period',
    file: 'restart-check.ts',
    edit: ['withDrift(protectedTtlMs)', 'withDrift(protectedTtlMs / 2)'],
    test: 'failover',
  },
  {
    name: 'a reclaimed lock has no allowance for drift',
    file: 'deadline.ts',
    edit: ['Math.floor(this.#lease.ttlMs -', 'Math.floor(this.#lease.ttlMs - this.#lease.driftMs -'],
    test: 'failover',
  },
] as const;

/** Returns the NODE_OPTIONS with which a process and its children load the sources with an edit, and don't shrink a failure. */
function toNodeOptions(edit: Edit): string {
  const quote = (path: string) => JSON.stringify(new URL(path, import.meta.url).href);
  const code = `
    import ${quote('../../../../build/runner/register.mjs')};
    import { addHooks } from ${quote('../../../../build/runner/add-hooks.mjs')};
    import * as fc from ${JSON.stringify(import.meta.resolve('fast-check'))};
    fc.configureGlobal({ endOnFailure: true });
    await addHooks(${quote('./edit-hook.ts')}, ${JSON.stringify(edit)});`;
  return `--import=data:text/javascript,${encodeURIComponent(code)}`;
}

it.each(MISTAKES)('the property for $test fails if $name', ({ file: name, edit: [before, text], test }) => {
  const file = join(ROOT, 'src/locks/redlock/core', name);
  const start = readFileSync(file, 'utf8').indexOf(before);
  expect(start, 'the code to mutate has changed').not.toBe(-1);
  const NODE_OPTIONS = toNodeOptions({ file, start, end: start + before.length, text });
  const args = [
    'run',
    `test/locks/${test}.test.ts`,
    '--mode=full',
    '--bail=1',
    '-t',
    'a lock has one holder',
  ];
  const { stdout, stderr } = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], {
    cwd: ROOT,
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS, SEED: '', SOAK: '' },
  });
  expect(stdout + stderr).toContain('two clients hold the lock');
});
