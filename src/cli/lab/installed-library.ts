/** Finds the known lock libraries in `node_modules`, starting from the current directory. */
import { join } from 'node:path';
import type { LabAdapter } from '../../test-tools/lab/adapter/adapter.ts';
import { type KnownLibrary, libraryOf } from '../../test-tools/lab/adapter/library.ts';
import { findInstalledPackage } from '../../test-tools/simulation/es-module/resolve.ts';

/**
 * Returns the version in the installed package's manifest, or undefined if the package is missing or has a different
 * major version.
 */
export function installedVersion(
  { packageName, major }: KnownLibrary,
  directory = process.cwd(),
): string | undefined {
  if (packageName === undefined) return '';
  const found = findInstalledPackage(packageName, join(directory, 'process.js'));
  const version = found?.about.version?.replace(/^v/, '');
  return major === undefined || Number.parseInt(version ?? '', 10) === major ? version : undefined;
}

export function formatInstallHint({ install }: KnownLibrary): string {
  return `not installed: npm install --save-dev ${install}`;
}

/** @throws Error that says how to install the library, if it is not installed */
export function openLibrary(name: string, directory?: string): LabAdapter {
  const library = libraryOf(name);
  if (installedVersion(library, directory) === undefined)
    throw new Error(`${name} is ${formatInstallHint(library)}`);
  return library.open();
}
