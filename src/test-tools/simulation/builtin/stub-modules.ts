/**
 * Stubs for the Node modules that the lab doesn't simulate. Many packages import these without using them, so importing
 * works. Constants are real, and so are the functions that use no I/O, time or randomness. Calling another one throws an
 * error that names it.
 */
import type { Agent } from 'node:http';
import { createRequire } from 'node:module';
import { createThrowingStub, refuse } from './not-simulated.ts';

/**
 * Loads Node's real built-in modules. Any base path works for those, and this file's own path is unknown in a bundle,
 * so the path of the Node executable is used.
 */
export const requireReal = createRequire(process.execPath);

/** Properties that packages commonly read at import time, with the values for a plain single process. */
const STUB_VALUES: Readonly<Record<string, object>> = {
  worker_threads: { isMainThread: true, parentPort: null, workerData: null, threadId: 0 },
  cluster: { isPrimary: true, isMaster: true, isWorker: false, workers: {} },
};

/** The functions and classes that only compute, in modules whose other parts are simulated or refused. */
const PURE_MEMBERS: Readonly<Record<string, readonly string[]>> = {
  fs: ['Dirent', 'Stats'],
  http: ['IncomingMessage', 'validateHeaderName', 'validateHeaderValue'],
  http2: ['getDefaultSettings', 'getPackedSettings', 'getUnpackedSettings'],
  module: ['SourceMap', 'builtinModules', 'isBuiltin'],
  net: ['BlockList', 'SocketAddress', 'isIP', 'isIPv4', 'isIPv6', 'getDefaultAutoSelectFamilyAttemptTimeout'],
  perf_hooks: ['createHistogram'],
  readline: ['clearLine', 'clearScreenDown', 'cursorTo', 'moveCursor'],
  tls: ['SecureContext', 'checkServerIdentity', 'convertALPNProtocols', 'createSecureContext', 'getCiphers'],
  vm: ['isContext'],
  worker_threads: ['isMarkedAsUntransferable', 'markAsUncloneable', 'markAsUntransferable'],
};

/**
 * Modules that are replaced by stubs, because they reach outside the process or use real time. Modules that patch the
 * whole process on import, such as `domain` and `repl`, get no stub, so importing them fails.
 */
export const STUBBED_MODULES = [
  'child_process',
  'cluster',
  'dgram',
  'http',
  'http2',
  'https',
  'readline',
  'readline/promises',
  'vm',
  'worker_threads',
] as const;

/**
 * Creates a stub of a Node module in which every function throws.
 * @param own working replacements for some of its exports
 */
export function createStubModule(name: string, own: object = STUB_VALUES[name] ?? {}): object {
  const real = requireReal(`node:${name}`) as Readonly<Record<string, unknown>>;
  const module: Record<string, unknown> = {};
  for (const member of Object.keys(real)) {
    if (member in own) continue;
    const value = real[member];
    if (typeof value !== 'function' || PURE_MEMBERS[name]?.includes(member)) module[member] = value;
    else if (member === 'Agent') module[member] = createOfflineAgent(name, value as typeof Agent);
    else module[member] = createThrowingStub(`${name}.${member}`);
  }
  return Object.defineProperties(module, Object.getOwnPropertyDescriptors(own));
}

/** Returns the constants and the pure functions of a Node module. Code that probes for one of the others finds nothing. */
export function pickPureMembers(name: string): Readonly<Record<string, unknown>> {
  const real = requireReal(`node:${name}`) as Readonly<Record<string, unknown>>;
  const isConstant = (member: string) => member === member.toUpperCase() || member === 'rootCertificates';
  const members = Object.keys(real).filter((each) => isConstant(each) || PURE_MEMBERS[name]?.includes(each));
  return Object.fromEntries(members.map((member) => [member, real[member]]));
}

/** HTTP clients create their agents when they are imported. An agent does nothing until it connects. */
function createOfflineAgent(moduleName: string, RealAgent: typeof Agent): typeof Agent {
  // Node's classes can be called without `new`, as older packages do with `util.inherits`.
  function OfflineAgent(this: Agent | undefined, ...args: unknown[]): unknown {
    return this instanceof RealAgent
      ? Reflect.apply(RealAgent, this, args)
      : Reflect.construct(OfflineAgent, args);
  }
  OfflineAgent.prototype = Object.create(RealAgent.prototype, {
    createConnection: {
      value: () => refuse(`${moduleName}.Agent's connections`),
      writable: true,
      configurable: true,
    },
  });
  return Object.setPrototypeOf(OfflineAgent, RealAgent);
}
