/** Loads the user's own client library, even if a test has replaced it by this package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { checkPeerVersion } from '../base/peer-version.ts';

/** Jest defines this object in every module; its `require` would return the replacement. */
declare const jest: { requireActual(name: string): unknown } | undefined;

/** Older versions lack the connection options that tidelock relies on. */
const MINIMUM_VERSIONS: Readonly<Record<string, string>> = { ioredis: '5', redis: '4' };

/** @throws Error that says what to install, if the package is missing or older than `minimum` */
export function installed(name: string, minimum = MINIMUM_VERSIONS[name] ?? '0'): unknown {
  const require = createRequire(import.meta.url);
  const load = typeof jest === 'undefined' ? require : jest.requireActual;
  try {
    // The name itself may lead here: Jest's `moduleNameMapper` replaces it for everybody.
    const description = require.resolve(`${name}/package.json`);
    const { main, version } = load(description) as { readonly main: string; readonly version: string };
    checkPeerVersion(version, { feature: 'This part of tidelock', name, minimum });
    return load(join(dirname(description), main));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'MODULE_NOT_FOUND') throw error;
    throw new Error(`tidelock/${name} needs your own ${name}: npm install ${name}`, {
      cause: error,
    });
  }
}

/** The class of clients in the module ioredis, which has also been exported by this name since 5.3. */
export function clientClassOf<Class>(ioredis: { readonly Redis?: Class; readonly default: Class }): Class {
  return ioredis.Redis ?? ioredis.default;
}
