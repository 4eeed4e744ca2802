/**
 * Engines and locks from two copies of this package. That happens in CommonJS, where each entry point has its own
 * classes, when ESM and CommonJS meet in one process, and in Jest.
 */
import { pathToFileURL } from 'node:url';
import { beforeAll, expect, it } from 'vitest';
import { toInstance } from '../../src/client/lock/to-instance.ts';
import { createScript } from '../../src/client/transport/script.ts';
import type { Engine } from '../../src/embedded/engine/engine.ts';
import { Redlock } from '../../src/redlock.ts';
import { instanceContract } from '../locks/contract/instance.ts';
import { buildCommandLine } from '../support/cli/command-line.ts';

let another: { readonly Engine: new () => Engine };
beforeAll(async () => {
  const { path } = await buildCommandLine();
  another = await import(new URL('index.js', pathToFileURL(path)).href);
});

instanceContract('an engine from another copy of the package', async () => {
  const engine = new another.Engine();
  return {
    instance: toInstance(engine, 'one'),
    forgetScripts: async () => engine.call('SCRIPT', 'FLUSH'),
    close: () => engine.close(),
  };
});

it('Redlock accepts Engine objects from a second installed copy of tidelock', async () => {
  const locks = new Redlock([new another.Engine(), new another.Engine(), new another.Engine()]);
  const lock = await locks.acquire('job', { ttlMs: 60_000, waitMs: 5_000 });
  expect(lock.isHeld).toBe(true);
  await locks.close();
});

it('waitForDisk reports the error of an engine from another copy, not a timeout', async () => {
  const instance = toInstance(new another.Engine(), 'one');
  const wait = { timeoutMs: 40, signal: new AbortController().signal };
  await expect(instance.evaluateOnDisk?.(createScript('peek', 'return 1'), [], [], wait)).rejects.toThrow(
    'WAITAOF cannot be used when numlocal is set but appendonly is disabled',
  );
});
