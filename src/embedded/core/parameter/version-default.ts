/** Parameter defaults that depend on the imitated version. Config itself has the defaults of Redis 7.0. */

import type { Differences } from '../../compat/difference.ts';
import type { Config } from './config.ts';

export function configDefaultsForVersion({ usesListpackForSets, freesLazily }: Differences): Partial<Config> {
  return {
    ...(usesListpackForSets && { 'set-max-listpack-entries': 128 }),
    ...(freesLazily && {
      'lazyfree-lazy-eviction': true,
      'lazyfree-lazy-expire': true,
      'lazyfree-lazy-server-del': true,
      'lazyfree-lazy-user-del': true,
      'lazyfree-lazy-user-flush': true,
      'repl-backlog-size': 10 * 2 ** 20,
      'replica-lazy-flush': true,
    }),
  };
}
