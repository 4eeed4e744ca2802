/** Loads fast-check, an optional peer dependency of the lab and of `fuzzScript`. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { checkPeerVersion } from './peer-version.ts';

export type FastCheck = Omit<typeof import('fast-check'), 'default'>;

type VersionedFastCheck = FastCheck & { readonly __version: string };

/** @throws Error if fast-check is missing, too old or fails to load, with advice on what to install */
export async function loadFastCheck(feature = 'The lab'): Promise<FastCheck> {
  const fast = await loadAnyFastCheckVersion(feature);
  checkPeerVersion(fast.__version, { feature, name: 'fast-check', minimum: '4' });
  return fast;
}

async function loadAnyFastCheckVersion(feature: string): Promise<VersionedFastCheck> {
  try {
    const module: VersionedFastCheck & { readonly default?: VersionedFastCheck } = await importFastCheck();
    // fast-check 5 has no default export, but a test runner's module interop may put all the exports under `default`.
    return module.default ?? module;
  } catch (cause) {
    throw new Error(`${feature} requires fast-check. ${describeImportFailure(cause)}`, { cause });
  }
}

/**
 * Imports fast-check. If that fails, it loads the copy installed in the working directory, because a global or npx
 * install of tidelock can't resolve the project's packages.
 */
async function importFastCheck(): Promise<VersionedFastCheck> {
  try {
    return await import('fast-check');
  } catch (error) {
    if (!(error as NodeJS.ErrnoException).code?.endsWith('MODULE_NOT_FOUND')) throw error;
    return createRequire(join(process.cwd(), 'index.js'))('fast-check');
  }
}

function describeImportFailure(cause: unknown): string {
  const { code, name, message = cause } = cause as NodeJS.ErrnoException;
  if (code?.endsWith('MODULE_NOT_FOUND')) return 'Install it: npm install --save-dev fast-check';
  // fast-check 5 requires Node 22.12, and throws a ReferenceError on older versions.
  return name === 'ReferenceError'
    ? `The installed version doesn't run on this version of Node (${message}). Install fast-check@4 instead.`
    : `It failed to load: ${message}`;
}
