import { expect, it } from 'vitest';
import { evaluateInThisRealm, IS_MAIN_REALM } from '../../src/base/evaluate.ts';

it("evaluateInThisRealm runs code in the caller's realm, and shows the given file name in stack traces", () => {
  const make = evaluateInThisRealm('(() => {\nreturn new Error("x"); })', 'some-file.js') as () => Error;
  expect(make()).toBeInstanceOf(Error);
  expect(make().stack).toContain('some-file.js:2');
});

it("IS_MAIN_REALM is true under Vitest, which runs tests in Node's main JavaScript realm", () => {
  expect(IS_MAIN_REALM).toBe(true);
});
