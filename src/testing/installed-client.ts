/** Loads the user's own client library, even if a test has replaced it by this package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** Jest defines this object in every module; its `require` would return the replacement. */
declare const jest: { requireActual(name: string): unknown } | undefined;

/** @throws Error that says what to install, if the package is missing */
export function installed(name: string): unknown {
  const require = createRequire(import.meta.url);
  const load = typeof jest === 'undefined' ? require : jest.requireActual;
  try {
    // The name itself may lead here: Jest's `moduleNameMapper` replaces it for everybody.
    const description = require.resolve(`${name}/package.json`);
    return load(join(dirname(description), (load(description) as { readonly main: string }).main));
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
