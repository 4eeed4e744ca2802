/** The source of `guard.cjs`, which `NODE_OPTIONS` loads into every Node process of a guarded run. Keep it small. */

import { guardProcess } from './guard.ts';
import { isCliCallAllowed } from './redis-cli.ts';

// The wrappers (wrappers.ts) have found Node, so a child's search starts from the beginning.
delete process.env.TIDELOCK_TRIED;
guardProcess(__filename);

// The wrapper of redis-cli runs this file as a program.
if (
  typeof module === 'object' &&
  require.main === module &&
  !isCliCallAllowed(process.argv.slice(2), __dirname)
)
  process.exitCode = 1;
