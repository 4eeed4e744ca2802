import { describe, expect, it } from 'vitest';
import { LuaVm, RunAbort } from '../../src/vm/index.ts';
import { quickSample } from '../support/quick-sample.ts';
import { INFINITE_LOOPS } from './infinite-loops.ts';
import { makeVm } from './library.ts';
import { runInSlices } from './slices.ts';

describe('a run that is suspended between time slices', () => {
  it('returns its results and leaves the VM usable', () => {
    const vm = new LuaVm();
    const { values, slices } = runInSlices(
      vm,
      'local n = 0 for i = 1, 100 do n = n + i end return n, "x"',
      [10],
    );
    expect(values).toEqual([5050, 'x']);
    expect(slices).toBeGreaterThan(8);
    expect(vm.host.runtime.state.isResumable).toBe(false);
    expect(vm.call(vm.compile('return pcall(error, {})', '=after'))).toEqual([false, expect.anything()]);
  });
});

describe('aborting a suspended run', () => {
  it.each(quickSample(INFINITE_LOOPS, 4))('stops the script and leaves the VM usable: %s', (source) => {
    const { vm } = makeVm();
    vm.onFuelExhausted = () => 0;
    vm.fuel = 50_000;
    const run = vm.beginSlicedRun(vm.compile(source, '@user_script'));
    for (let slices = 0; slices < 3; slices++) {
      expect(run.runSlice()).toBeUndefined();
      vm.fuel = 50_000;
    }
    run.abort('why');
    let thrown: unknown;
    try {
      run.runSlice();
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toBeInstanceOf(RunAbort);
    expect(thrown).toMatchObject({ reason: 'why', position: { line: 1 } });
    vm.onFuelExhausted = undefined;
    vm.fuel = 50_000;
    expect(vm.call(vm.compile('return pcall(error, "alive")', '=after'))).toEqual([false, 'alive']);
  });
});
