import { expect, it } from 'vitest';
import { checkRuntime } from '../../../../src/test-tools/lab/world/runtime.ts';

it("checkRuntime, the lab's check of the JavaScript runtime, throws on Bun but not on Node or Deno", () => {
  expect(() => checkRuntime({ node: '24.3.0', bun: '1.3.0' })).toThrow(/does not run on Bun/);
  expect(() => checkRuntime({ node: '24.3.0', deno: '2.5.0' })).not.toThrow();
  expect(() => checkRuntime()).not.toThrow();
});
