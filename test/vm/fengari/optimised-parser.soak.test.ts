/** Guards against bugs in V8's optimiser. Node 22 miscompiles fengari's `hasmultret` unless it is patched. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { RUN_FROM_SOURCE_FLAGS } from '../../support/source/option.ts';

const SCRIPT = fileURLToPath(new URL('parse-repeatedly.ts', import.meta.url));

it.each([3, 6, 9, 10])(
  'the parser produces the same bytecode after V8 has optimised it (seed %i)',
  async (seed) => {
    // The flag makes V8 optimise at the same point in every run.
    const args = ['--no-concurrent-recompilation', ...RUN_FROM_SOURCE_FLAGS, SCRIPT, String(seed)];
    expect((await promisify(execFile)(process.execPath, args)).stdout).toBe('');
  },
);
