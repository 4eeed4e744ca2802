/** A run that stands still again and again. */
import type { LuaVm } from '../../src/vm/index.ts';

/** Runs to the end in slices; each has as much fuel as the next of `fuels`, in turn. */
export function inSlices(
  vm: LuaVm,
  source: string,
  fuels: readonly number[],
  name = '@user_script',
): { values: readonly unknown[]; slices: number } {
  vm.onFuel = () => 0;
  vm.fuel = fuels[0] ?? 0;
  const run = vm.begin(vm.compile(source, name));
  for (let slices = 1; ; slices++) {
    const values = run.step();
    if (values !== undefined) return { values, slices };
    vm.fuel = fuels[slices % fuels.length] ?? 0;
  }
}
