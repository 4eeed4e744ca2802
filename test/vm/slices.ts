/** Runs Lua code in time slices. */
import type { LuaVm } from '../../src/vm/index.ts';

/** Runs to completion. Each slice gets the next amount of fuel from `fuels`. */
export function runInSlices(
  vm: LuaVm,
  source: string,
  fuels: readonly number[],
  name = '@user_script',
): { values: readonly unknown[]; slices: number } {
  vm.onFuelExhausted = () => 0;
  vm.fuel = fuels[0] ?? 0;
  const run = vm.beginSlicedRun(vm.compile(source, name));
  for (let slices = 1; ; slices++) {
    const values = run.runSlice();
    if (values !== undefined) return { values, slices };
    vm.fuel = fuels[slices % fuels.length] ?? 0;
  }
}
