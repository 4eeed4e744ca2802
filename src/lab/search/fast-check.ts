/** Loads fast-check, an optional peer dependency that generates the plans. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { checkPeerVersion } from '../../base/peer-version.ts';
import type { Fast } from './plan-arbitrary.ts';

type Versioned = Fast & { readonly __version: string };

/** @throws Error that says how to install it, or why it cannot be loaded */
export async function loadFastCheck(): Promise<Fast> {
  const fast = await loadAnyVersion();
  checkPeerVersion(fast.__version, { feature: 'The lab', name: 'fast-check', minimum: '4' });
  return fast;
}

async function loadAnyVersion(): Promise<Versioned> {
  try {
    const module: Versioned & { readonly default?: Versioned } = await importFastCheck();
    // Version 5 has no default export, and a test runner may have made one of all others.
    return module.default ?? module;
  } catch (cause) {
    throw new Error(`the lab draws its plans with fast-check: ${reasonOf(cause)}`, { cause });
  }
}

/** Falls back to the project's copy, because a tidelock that is installed globally or run by npx has none beside it. */
async function importFastCheck(): Promise<Versioned> {
  try {
    return await import('fast-check');
  } catch (error) {
    if (!(error as NodeJS.ErrnoException).code?.endsWith('MODULE_NOT_FOUND')) throw error;
    return createRequire(join(process.cwd(), 'index.js'))('fast-check');
  }
}

function reasonOf(cause: unknown): unknown {
  const { code, name, message = cause } = cause as NodeJS.ErrnoException;
  if (code?.endsWith('MODULE_NOT_FOUND')) return 'npm install --save-dev fast-check';
  // Version 5 is for Node 22.12.
  return name === 'ReferenceError'
    ? `${message} in this version of Node, which fast-check@4 supports`
    : message;
}
