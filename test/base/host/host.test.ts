import { expect, it, onTestFinished } from 'vitest';
import { createPerProcess, HOST_KEY } from '../../../src/base/host/host.ts';
import { ManualWorld } from '../../../src/base/world.ts';
import { resolveHost } from '../../../src/locks/redlock/wiring/host.ts';

function install(host: object): () => void {
  const uninstall = () => void Reflect.deleteProperty(globalThis, HOST_KEY);
  Reflect.set(globalThis, HOST_KEY, { ...resolveHost(), ...host });
  onTestFinished(uninstall);
  return uninstall;
}

it("a World's host replaces only the methods that it has", () => {
  const host = resolveHost(
    Object.assign(new ManualWorld(), { [HOST_KEY]: { mayMixServerLists: () => false } }),
  );
  expect([host.mayMixServerLists(), host.allowsBatching()]).toEqual([false, true]);
});

it('an installed host takes over from one that was resolved earlier, until it is removed', () => {
  const host = resolveHost();
  const uninstall = install({ hasRemovedLock: () => true });
  expect(host.hasRemovedLock('value')).toBe(true);
  uninstall();
  expect(host.hasRemovedLock('value')).toBe(false);
});

it('each process has its own value, and keeps it', () => {
  const getValue = createPerProcess(resolveHost(), () => ({}));
  const [own, other] = [getValue(), {}];
  const uninstall = install({ identifyProcess: () => other });
  expect(getValue()).not.toBe(own);
  uninstall();
  expect(getValue()).toBe(own);
});
