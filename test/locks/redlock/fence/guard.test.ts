/** The text that `redisFence` sends. `tidelock explain` finds a script by its SHA1, so that text must not change. */
import { expect, it } from 'vitest';
import wrapper from '../../../../lua/fence/wrapper.lua';
import { toOneLine, withGuard } from '../../../../src/locks/redlock/fence/guard.ts';

it.each([
  ['return 1', 'function()'],
  ['return ...', 'function(...)'],
])('puts %s into the published wrapper.lua', (source, header) => {
  const body = `${header} do end --[[end of fence]] ${source}\n`;
  expect(withGuard(source)).toBe(
    `--[[tidelock fence]] ${toOneLine(wrapper).replace('function() ', body)} -- tidelock fence`,
  );
});
