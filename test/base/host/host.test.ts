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
    Object.assign(new ManualWorld(), { [HOST_KEY]: { listNewServerFlags: () => ['is_local'] as const } }),
  );
  expect([host.listNewServerFlags('cache'), host.runCheck(() => 1)]).toEqual([['is_local'], 1]);
});

it('an installed host takes over from one that was resolved earlier, until it is removed', () => {
  const host = resolveHost();
  const uninstall = install({ runCheck: () => false });
  expect(host.runCheck(() => true)).toBe(false);
  uninstall();
  expect(host.runCheck(() => true)).toBe(true);
});

it('each process has its own value, and keeps it', () => {
  const getValue = createPerProcess(resolveHost(), () => ({}));
  const [own, other] = [getValue(), {}];
  const uninstall = install({ identifyProcess: () => other });
  expect(getValue()).not.toBe(own);
  uninstall();
  expect(getValue()).toBe(own);
});
