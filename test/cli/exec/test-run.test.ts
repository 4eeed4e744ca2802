import { afterEach, expect, it, vi } from 'vitest';
import { type ScriptTool, TOOL_VARIABLES } from '../../../src/base/debug/script-tool.ts';
import { assertCanObserve } from '../../../src/cli/exec/test-run.ts';

afterEach(() => void vi.unstubAllEnvs());

it.each<[ScriptTool, ScriptTool[]]>([
  ['coverage', ['coverage']],
  ['debug', ['debug', 'fuzz', 'portable', 'profile']],
  ['fuzz', ['debug', 'fuzz']],
  ['portable', ['debug', 'portable']],
  ['profile', ['debug', 'profile']],
])('under %s, only refuses %j', (outer, refused) => {
  vi.stubEnv(TOOL_VARIABLES[outer], 'directory');
  for (const tool of Object.keys(TOOL_VARIABLES) as ScriptTool[])
    if (refused.includes(tool)) expect(() => assertCanObserve(tool)).toThrow(`run under tidelock ${outer}`);
    else expect(() => assertCanObserve(tool)).not.toThrow();
});
