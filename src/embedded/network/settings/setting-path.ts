/** Finds the files that settings name. */
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { bytes, toText } from '../../../base/bytes.ts';

/**
 * Resolves a relative path against the data directory, because that is redis-server's working directory. A file that
 * exists in our own working directory takes precedence.
 */
export function pathOf(name: string, config: { readonly dir: string }): string {
  const dir = toText(bytes(config.dir));
  return name === '' || dir === '' || isAbsolute(name) || existsSync(name) ? name : join(dir, name);
}
