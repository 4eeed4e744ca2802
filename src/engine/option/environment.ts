/** Reads the environment variables that configure the embedded servers in tests. */
import type { CompatServer } from '../../compat/compat.ts';
import { process } from '../../platform/node.ts';
import type { TargetName } from '../../portable/target/row.ts';
import type { EngineOptions } from './engine-option.ts';

/** Turns `TIDELOCK_COMPAT` and `TIDELOCK_LIKE` into engine options. The engine validates them. */
export function optionsOfTests(): Pick<EngineOptions, 'compat' | 'like'> {
  const { TIDELOCK_COMPAT: compat = '', TIDELOCK_LIKE: like = '' } = process.env;
  return {
    ...(compat !== '' && { compat: compat as CompatServer }),
    ...(like !== '' && { like: like as TargetName }),
  };
}
