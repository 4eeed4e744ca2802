/** Reports library functions that don't exist in Redis, such as `table.unpack`. */
import { errorRule } from '../diagnostic/rule.ts';
import { reportUnverified } from '../diagnostic/unverified.ts';
import { memberOf, namesIn } from '../sandbox/globals.ts';
import { adviceForUnknownName } from '../sandbox/replacement.ts';
import { type Expression, spanOf } from '../syntax/tree.ts';
import type { AnalysisSettings } from '../value/frame.ts';

export const UNKNOWN_FUNCTION = errorRule('a library function that does not exist, such as `table.unpack`');

export function reportUnknownFunction(
  path: string,
  e: Expression,
  { globals, isLibrary, report, target }: AnalysisSettings,
): void {
  const owner = path.slice(0, path.lastIndexOf('.'));
  const table = memberOf(globals, owner, '')?.table;
  const known = table?.kind === 'library' ? namesIn(table.members).map((each) => `${owner}.${each}`) : [];
  const text = `${path} does not exist in Redis scripts`;
  const { messageSuffix, details } = adviceForUnknownName(
    path,
    known,
    e.kind === 'index' ? spanOf(e) : undefined,
  );
  if (known.includes(path))
    report(
      'unknown-function',
      e.at,
      `${path} is not available while a library loads; use it inside a registered function`,
    );
  else if (path === 'redis.register_function' && isLibrary)
    report('unknown-function', e.at, `${path} is only available while a library loads`);
  else if (owner === 'redis' && target?.knowledge === 'none')
    reportUnverified(path, { at: e.at, target }, report);
  else report('unknown-function', e.at, text + messageSuffix, details);
}
