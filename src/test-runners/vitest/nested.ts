/**
 * Supports Vitest 5's nested projects. A project that has `projects` of its own gets no server, so Vitest calls none of
 * its plugins' later hooks. Its children only inherit its `env`, unless they are inline.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import { guardWorkersInstead } from '../../test-tools/testing/redirect.ts';

/** Calls `listener` once Vitest has created its projects. There is no public hook for that here, so this wraps one method. */
export function onceProjectsExist<Vitest>(root: string, listener: (vitest: Vitest) => void): void {
  const resolveFrom = (file: () => string) =>
    tryOrUndefined(() => createRequire(file()).resolve('vitest/node'));
  const path =
    resolveFrom(() => realpathSync(process.argv[1] ?? '')) ?? resolveFrom(() => join(root, 'package.json'));
  oncePerProcess(`nested projects of ${path}`, () => {
    const require = createRequire(path ?? join(root, 'package.json'));
    // Earlier versions ignore a project's own `projects`.
    if (
      Number.parseInt(
        tryOrUndefined(() => require('vitest/package.json').version),
        10,
      ) < 5
    )
      return;
    const harness = tryOrUndefined(() => require('vitest/node').PluginHarness.prototype);
    const setVitest = harness?.setVitest;
    if (typeof setVitest !== 'function') return guardInstead(root);
    const seen = new WeakSet<object>();
    harness.setVitest = function (vitest?: Vitest & { onAfterSetServer?(callback: () => void): void }) {
      if (vitest !== undefined && !seen.has(vitest)) {
        seen.add(vitest);
        if (vitest.onAfterSetServer === undefined) guardInstead(root);
        else vitest.onAfterSetServer(() => listener(vitest));
      }
      return setVitest.call(this, vitest);
    };
  });
}

function guardInstead(root: string): void {
  guardWorkersInstead(
    `tidelock can't reach the nested projects of ${root} in this version of Vitest. ` +
      'Move the plugin to the root configuration.',
  );
}
