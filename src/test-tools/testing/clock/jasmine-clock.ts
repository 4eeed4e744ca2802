/** Lets the servers notice `jasmine.clock().tick()`. */

/**
 * Jasmine freezes its clock, so `ServerTimers` can't wrap `tick`. This gives tests a copy instead, whose methods drive
 * the same clock. Call it before the tests load, because they may keep a reference.
 */
export function thawJasmineClock(): void {
  const { jasmine } = globalThis as { readonly jasmine?: { clock?(): object } };
  const clock = jasmine?.clock?.();
  if (jasmine === undefined || clock === undefined || !Object.isFrozen(clock)) return;
  const copy = { ...clock };
  jasmine.clock = () => copy;
}
