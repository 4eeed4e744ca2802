/** Finds the files that settings name. */
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { bytes, toText } from '../../../base/bytes.ts';

/**
 * Resolves a relative path against the data directory, because that is redis-server's working directory. Our own
 * working directory is only used for a file that exists there and not in the data directory.
 */
export function pathOf(name: string, config: { readonly dir: string }): string {
  const dir = toText(bytes(config.dir));
  if (name === '' || dir === '' || isAbsolute(name)) return name;
  return existsSync(name) && !existsSync(join(dir, name)) ? name : join(dir, name);
}
