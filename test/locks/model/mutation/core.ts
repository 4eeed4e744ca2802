/** The files that are mutated: the code that decides whether a caller may believe that it holds a lock. */
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const CORE = [
  'src/locks/redlock/{core,message,script}/*.ts',
  'src/locks/redlock/hold/trust.ts',
  'src/locks/node-redlock/shard-check.ts',
  'lua/locks/{acquire,admit,extend,inspect,join,raise,release,share}.lua',
  'lua/locks/{adopt,check,touch,touch-backup,unlock,wait}.lua',
  'lua/locks/{check,part}/*.lua',
];

export const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));

/** Returns paths from the root of the repository. @throws Error if an entry of the list matches no file */
export function listCore(extension: '.ts' | '.lua'): readonly string[] {
  const files = CORE.flatMap((pattern) => {
    const found = globSync(pattern, { cwd: ROOT });
    if (found.length === 0) throw new Error(`no file matches ${pattern}: update the list of core files`);
    return found;
  });
  return files.filter((file) => file.endsWith(extension)).sort();
}
