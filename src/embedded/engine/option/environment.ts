/** Reads the environment variables that configure the embedded servers in tests. */

import { process } from '../../../base/platform/node.ts';
import type { CompatServer } from '../../compat/compat.ts';
import type { TargetName } from '../../portable/target/target-types.ts';
import type { EngineOptions } from './engine-option.ts';

/** Turns `TIDELOCK_COMPAT` and `TIDELOCK_LIKE` into engine options. The engine validates them. */
export function optionsFromEnvironment(environment = process.env): Pick<EngineOptions, 'compat' | 'like'> {
  const { TIDELOCK_COMPAT: compat = '', TIDELOCK_LIKE: like = '' } = environment;
  return {
    ...(compat !== '' && { compat: compat as CompatServer }),
    ...(like !== '' && { like: like as TargetName }),
  };
}
