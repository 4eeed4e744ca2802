/**
 * The built-in modules and globals of a simulated process. Modules that don't involve time, randomness or I/O are
 * Node's own. Commonly used ones such as `net`, `fs` and `timers` are simulated. In the rest, every function throws an
 * error that names it.
 */
import assert from 'node:assert';
import asyncHooks from 'node:async_hooks';
import buffer from 'node:buffer';
import constants from 'node:constants';
import * as realCrypto from 'node:crypto';
import diagnosticsChannel from 'node:diagnostics_channel';
import events from 'node:events';
import { isBuiltin } from 'node:module';
import path from 'node:path';
import querystring from 'node:querystring';
import stream from 'node:stream';
import streamConsumers from 'node:stream/consumers';
import streamWeb from 'node:stream/web';
import stringDecoder from 'node:string_decoder';
import url from 'node:url';
import util from 'node:util';
import v8 from 'node:v8';
import zlib from 'node:zlib';
import { MS_PER_S, NS_PER_MS } from '../../base/clock/time-units.ts';
import type { World } from '../../base/world.ts';
import { createLogStream, createSilentConsole, STDERR_FD, STDOUT_FD } from './builtin/log-output.ts';
import { createNetworkGlobals } from './builtin/network-globals.ts';
import { createThrowingStub } from './builtin/not-simulated.ts';
import { createVirtualOs } from './builtin/os.ts';
import { createStubModule, requireReal, STUBBED_MODULES } from './builtin/stub-modules.ts';
import { cloneWithOverrides } from './clone.ts';
import type { Network } from './network.ts';
import { MonitoredWorld, type ProcessMonitor } from './process-monitor.ts';
import { createVirtualDate, createVirtualIntl, createVirtualTemporal } from './virtual-date.ts';
import { createVirtualFs } from './virtual-fs.ts';
import { createVirtualDns, createVirtualNet, createVirtualTls } from './virtual-net.ts';
import { createCryptoOverrides, createVirtualMath } from './virtual-random.ts';
import { createVirtualTimers } from './virtual-timer.ts';

/**
 * Modules that are passed through unchanged, because they use no time, randomness or I/O. If one uses the thread pool,
 * as `zlib` can, that is reported at run time.
 */
const PASSTHROUGH_MODULES: Readonly<Record<string, unknown>> = {
  assert,
  'assert/strict': assert.strict,
  async_hooks: asyncHooks,
  buffer,
  constants,
  diagnostics_channel: diagnosticsChannel,
  events,
  path,
  'path/posix': path.posix,
  'path/win32': path.win32,
  querystring,
  stream,
  'stream/consumers': streamConsumers,
  'stream/promises': stream.promises,
  'stream/web': streamWeb,
  string_decoder: stringDecoder,
  sys: util,
  url,
  util,
  'util/types': util.types,
  v8,
  zlib,
};

/** The process ID of every simulated process. The real one would differ between runs. */
const PID = 1;
const EXIT_ADVICE =
  "If your code exits because a setting is missing, add it to the adapter's env. Otherwise, replace the module that exits with a mock, in the second argument of the adapter's require.";

/** The globals and built-in modules that a simulated process sees. */
export interface ProcessEnvironment {
  /** Replacements for Node's globals, by name. */
  readonly globals: Readonly<Record<string, unknown>>;
  /** Node's modules by name, without the prefix `node:`. */
  readonly builtins: Readonly<Record<string, unknown>>;
}

/** The parts of the simulation that a process interacts with. */
interface SimulationServices {
  readonly network: Network;
  readonly monitor: ProcessMonitor;
  /** Whether a path belongs to a package that the process has loaded. */
  readonly isLoadedPackageFile: (path: string) => boolean;
  readonly env: NodeJS.ProcessEnv;
  readonly hostname?: string | undefined;
  /** Whether the process keeps the real console, standard streams and network globals. */
  readonly sharesHostIo: boolean;
}

/** Creates the globals and modules of one process. */
export function createProcessEnvironment(
  unwatched: World,
  { network, monitor, isLoadedPackageFile, env, hostname, sharesHostIo }: SimulationServices,
): ProcessEnvironment {
  const world = new MonitoredWorld(unwatched, monitor);
  const process = createVirtualProcess(world, monitor, { env, ...(!sharesHostIo && createProcessIo()) });
  const console = sharesHostIo ? globalThis.console : createSilentConsole();
  const timers = createVirtualTimers(world, (text, name) => process.emitWarning(text, name));
  const crypto = createCryptoOverrides(world, monitor);
  const performance = createVirtualPerformance(world);
  const globals = {
    ...timers.globals,
    AbortSignal: timers.AbortSignal,
    Date: createVirtualDate(world),
    Intl: createVirtualIntl(world),
    Temporal: createVirtualTemporal(world),
    Math: createVirtualMath(world),
    crypto: crypto.webcrypto,
    performance,
    process,
    ...(!sharesHostIo && { console, ...createNetworkGlobals() }),
  };
  const builtins: Record<string, unknown> = {
    ...PASSTHROUGH_MODULES,
    console,
    process,
    timers: { ...timers.globals, promises: timers.promises },
    'timers/promises': timers.promises,
  };
  const promisesOf = (name: string) => (builtins[name] as { readonly promises: unknown }).promises;
  // `explore` creates a process for each caller in each schedule, and few of them import these modules.
  defineLazily(builtins, {
    ...Object.fromEntries(STUBBED_MODULES.map((name) => [name, () => createStubModule(name)])),
    crypto: () => cloneWithOverrides(realCrypto, { ...crypto, default: undefined }),
    dns: () => createVirtualDns({ world, network }),
    'dns/promises': () => promisesOf('dns'),
    fs: () => createVirtualFs(world, isLoadedPackageFile),
    'fs/promises': () => promisesOf('fs'),
    net: () => createVirtualNet({ world: unwatched, network }),
    os: () => createVirtualOs(world, hostname),
    perf_hooks: () => createStubModule('perf_hooks', { performance }),
    tls: createVirtualTls,
    tty: () => createStubModule('tty', { isatty: () => false }),
    // Node warns when this module is loaded, and may remove it.
    ...(isBuiltin('punycode') && { punycode: () => requireReal('node:punycode') }),
  });
  // Code can load built-in modules with this function instead of `require`.
  Object.assign(process, { getBuiltinModule: (name: string) => builtins[name.replace(/^node:/, '')] });
  return { globals, builtins };
}

/** Adds properties whose values are created when they are first read. */
function defineLazily(target: object, factories: Readonly<Record<string, () => unknown>>): void {
  for (const [name, create] of Object.entries(factories)) {
    let value: unknown;
    Object.defineProperty(target, name, { enumerable: true, get: () => (value ??= create()) });
  }
}

/** Creates `performance` on the simulated clock. Marks and measures are not stored, because nothing here reads them. */
function createVirtualPerformance(world: World): object {
  const now = () => world.monotonicMs();
  const entry = (name: string) => ({ name, entryType: 'mark', startTime: now(), duration: 0, detail: null });
  return {
    now,
    timeOrigin: world.nowMs() - world.monotonicMs(),
    mark: entry,
    measure: entry,
    clearMarks: () => {},
    clearMeasures: () => {},
    getEntries: () => [],
    getEntriesByName: () => [],
    getEntriesByType: () => [],
  };
}

/** Replaces the members of `process` that would print to the real process's output, or stop or move that process. */
function createProcessIo(): object {
  const refused = ['abort', 'chdir', 'kill'].map((name) => [name, createThrowingStub(`process.${name}`)]);
  return {
    ...Object.fromEntries(refused),
    exit: createThrowingStub('process.exit', EXIT_ADVICE),
    stdout: createLogStream(STDOUT_FD),
    stderr: createLogStream(STDERR_FD),
    // A test runner's worker has a channel to its parent.
    send: undefined,
  };
}

function createVirtualProcess(world: World, monitor: ProcessMonitor, overrides: object): NodeJS.Process {
  const nanos = () => Math.round(world.monotonicMs() * NS_PER_MS);
  const hrtime = (since: readonly [number, number] = [0, 0]) => {
    const elapsed = nanos() - since[0] * NS_PER_MS * MS_PER_S - since[1];
    return [Math.floor(elapsed / (NS_PER_MS * MS_PER_S)), elapsed % (NS_PER_MS * MS_PER_S)];
  };
  const warned: ((warning: Error) => void)[] = [];
  const listen = function listen(this: unknown, event: string, listener: (warning: Error) => void) {
    if (event === 'warning') warned.push(listener);
    return this;
  };
  const quiet = function quiet(this: unknown) {
    return this;
  };
  const emitWarning = (given: string | Error, name: string | { readonly type?: string } = 'Warning') => {
    const type = typeof name === 'string' ? name : (name.type ?? 'Warning');
    const warning = typeof given === 'string' ? Object.assign(new Error(given), { name: type }) : given;
    if (warned.length > 0) world.defer(() => warned.forEach((listener) => void listener(warning)));
  };
  return cloneWithOverrides(process, {
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(nanos()) }),
    uptime: () => world.monotonicMs() / MS_PER_S,
    pid: PID,
    ...overrides,
    on: listen,
    addListener: listen,
    once: quiet,
    off: quiet,
    removeListener: quiet,
    emitWarning,
    nextTick: (...given: Parameters<typeof process.nextTick>) => {
      monitor.onClockReadOrTick();
      process.nextTick(...given);
    },
  });
}
