/** Records the active routers, so that the process-wide hooks know which one to use. */
import type { Address } from './address.ts';
import { mainGlobal, oncePerProcess } from './realm.ts';
import type { AddressRouter, ExclusiveRouter } from './router.ts';

/** A realm that has loaded `tidelock/register`. */
export interface Registration {
  /** Receives the error message of a blocked command, because the client may swallow the error and retry forever. */
  readonly onBlocked?: (message: string) => void;
  readonly router: AddressRouter;
  /** Whether it no longer applies, for example because the test file has finished. */
  hasEnded(): boolean;
  /** Prepares for a new worker thread, and returns the file that it must preload. */
  readonly prepareThread: (() => string) | undefined;
  /** Whether the other processes of the test run may connect to the servers that this code opens. */
  readonly sharesOwnServers?: boolean;
  /** Lists the real servers that this code's child processes may use too. */
  readonly listPassthrough?: () => readonly string[];
  /** Replaces the message for a client that can't be redirected. */
  readonly describeBlocked?: (address: string) => string;
}

interface Registrations {
  /** The registration of each JavaScript realm (such as a Jest sandbox), keyed by that realm's `Object.prototype`. */
  readonly byRealm: WeakMap<object, Registration>;
  latest?: Registration;
  /** The registration for a test runner's own code, such as `globalSetup`. It doesn't apply to test sandboxes. */
  runner?: Registration;
  /** The registration of `--redirect` or of a Vitest worker, which applies wherever no other does. */
  fallback?: Registration;
  /** Finds the test file whose real servers the runner's code may use too. */
  findLender?: (() => Registration | undefined) | undefined;
  exclusive?: ExclusiveRouter | undefined;
}

const processRegistrations = oncePerProcess<Registrations>('registrations', () => ({
  byRealm: new WeakMap(),
}));

/** Lets a router take precedence over all registrations, until this is called with `undefined`. */
export function setExclusiveRouter(router: ExclusiveRouter | undefined): void {
  processRegistrations.exclusive = router;
}

export function findExclusiveRouter(): ExclusiveRouter | undefined {
  return processRegistrations.exclusive;
}

export function registerRealm(registration: Registration): void {
  processRegistrations.byRealm.set(Object.prototype, registration);
  processRegistrations.latest = registration;
}

export function registerRunner(registration: Registration): void {
  processRegistrations.runner = registration;
}

export function registerFallback(registration: Registration): void {
  processRegistrations.fallback = registration;
}

/**
 * Call this before a test file is loaded. It returns a function that runs a callback, during which the test runner's own code
 * may reach that file's `passthrough` servers. An environment's teardown can then clean up after the tests.
 */
export function prepareToLendPassthrough(): (run: () => unknown) => Promise<unknown> {
  const previousFile = processRegistrations.latest;
  const findLender = () =>
    processRegistrations.latest === previousFile ? undefined : processRegistrations.latest;
  return async (run) => {
    const outer = processRegistrations.findLender;
    processRegistrations.findLender = findLender;
    try {
      return await run();
    } finally {
      processRegistrations.findLender = outer;
    }
  };
}

/** Whether this is the test runner's router, and a test file currently lets it reach the real server at this address. */
export function isPassthroughLent(router: AddressRouter, address: Address): boolean {
  const { runner, findLender } = processRegistrations;
  const lender = findLender?.()?.router;
  return router === runner?.router && lender !== router && lender?.isReal(address) === true;
}

/**
 * Finds the registration for the realm in which `argument` was created. A client that outlives its test file therefore
 * keeps using that file's servers, and a test file that hasn't loaded `tidelock/register` isn't redirected.
 */
export function findRegistration(argument: unknown): Registration | undefined {
  return findOwnRegistration(argument) ?? processRegistrations.fallback;
}

function findOwnRegistration(argument: unknown): Registration | undefined {
  const mainRealm = mainGlobal.Object.prototype;
  const realm = findRootPrototype(argument) ?? mainRealm;
  const found = processRegistrations.byRealm.get(realm) ?? processRegistrations.byRealm.get(mainRealm);
  if (found !== undefined || realm !== mainRealm) return found;
  // The argument is a primitive or comes from the main realm, so it doesn't identify a test sandbox. Fall back to the
  // test file that registered most recently, unless that file has finished.
  const { latest, runner } = processRegistrations;
  return [latest, runner].find((each) => each?.hasEnded() === false);
}

function findRootPrototype(value: unknown): object | undefined {
  const parent = typeof value === 'object' && value !== null ? Object.getPrototypeOf(value) : null;
  return parent === null ? undefined : (findRootPrototype(parent) ?? parent);
}
