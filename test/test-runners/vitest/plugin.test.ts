/** Tests the plugin's options. test/package runs it, and `withTidelock`, in real projects. */
import { expect, it } from 'vitest';
import { type PluginOptions, tidelock } from '../../../src/test-runners/vitest/plugin.ts';

const namesOf = (options: PluginOptions) => tidelock(options).map(({ name }) => name);

it('the redirect option changes only the plugin that redirects clients', () => {
  const [, ...others] = namesOf({ redirect: true, luaCoverage: false });
  expect(others).not.toEqual([]);
  expect(namesOf({ redirect: false, luaCoverage: false })).toEqual(['tidelock:no-redirect', ...others]);
});
