/**
 * By default, every address answers and accepts any password. That breaks a test which expects a dead address or a wrong
 * password, and such a test can't be recognised. If the user lists the addresses, a refused one may be dead on purpose
 * or missing from the list. So this file records those guesses, and prints them once if the run fails, stalls or is
 * interrupted.
 *
 * The process that owns the run prints the note, and the others pass their guesses to it through the run directory.
 */
import { writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isMainThread } from 'node:worker_threads';
import { RealWorld, type World } from '../../base/world.ts';
import type { Core } from '../../embedded/core/core.ts';
import { type Address, normalizeAddress } from '../intercept/base/address.ts';
import { mainGlobal, oncePerProcess } from '../intercept/base/realm.ts';
import {
  appendToRunFile,
  findRunDirectory,
  readRunFile,
  removeRunFile,
  setRunDirectory,
} from '../intercept/base/run-directory.ts';

/**
 * A run has stalled if no command has arrived for this long, and a client has been refused or one that was guessed for is
 * still connected.
 */
const STALL_MS = 30_000;
const POLL_INTERVAL_MS = 1_000;
const MAX_LISTED_ADDRESSES = 8;
/** The guess that a password is right. All other guesses are addresses. */
export const ANY_PASSWORD = 'password';
/** Marks an address that was refused instead of answered. */
const REFUSED_PREFIX = 'refused ';
/** Marks the error message of a client that was blocked. */
const BLOCKED_PREFIX = 'blocked ';

/** The note's advice to the user, which depends on how the tests are redirected. */
interface Advice {
  readonly addressSetting: string;
  readonly passwordSetting: string;
  readonly forRealServers: string;
  /** The step that tells whether tidelock's connection has caused the failure. */
  readonly lastStep?: string;
}

const REGISTER_ADVICE: Advice = {
  addressSetting: 'TIDELOCK_ADDRESSES',
  passwordSetting: 'TIDELOCK_PASSWORD',
  forRealServers: 'list it in servers.configure({ passthrough })',
  // Tests that load tidelock/register would keep their in-process connections.
  lastStep:
    'To see whether the in-process connection is the cause, take tidelock out of your test configuration and run the same tests over sockets: npx tidelock exec --redirect -- npm test',
};

const state = oncePerProcess('failure note', () => ({
  isEnabled: false,
  isOwner: false,
  isPrinted: false,
  watchesSignals: false,
  advice: REGISTER_ADVICE,
  guesses: new Set<string>(),
  guessedCores: new WeakSet<Core>(),
}));

/**
 * Starts recording in a process that runs tests. Unless it is part of a larger run, it owns the run. A forked process
 * never does, because tests and test runners kill theirs in runs that pass.
 */
export function joinRun({ TIDELOCK_RUN }: NodeJS.ProcessEnv): void {
  state.isEnabled = true;
  if (findRunDirectory() !== undefined) return;
  if (TIDELOCK_RUN) setRunDirectory(TIDELOCK_RUN);
  else if (isMainThread && mainGlobal.process.send === undefined) ownRun();
}

/** Stops recording, for a command whose failures say nothing about its connections. */
export function leaveRun(): void {
  state.isEnabled = false;
}

/**
 * Makes this process the owner of a run with several processes, and returns the directory that they must use.
 *
 * @param onRefusal called once, when any of them has refused or blocked a client
 */
export function startRun(advice = REGISTER_ADVICE, onRefusal?: () => void): string {
  const world = new RealWorld();
  const directory = join(tmpdir(), `tidelock-run-${world.randomName(8)}`);
  setRunDirectory(directory);
  Object.assign(state, { isEnabled: true, advice });
  ownRun();
  const poll = (): void => {
    const guesses = listGuesses();
    if (guesses.length > 0) watchSignals();
    if (guesses.some(isRefusal)) onRefusal?.();
    else world.setTimer(poll, POLL_INTERVAL_MS);
  };
  poll();
  return directory;
}

/** Prints the note if the exit code is a failure, and removes the run directory. */
export function finishRun(): void {
  if (Number(mainGlobal.process.exitCode ?? 0) !== 0) printNote();
  removeRunFile();
}

/** @param guess an address that nobody listed, or {@link ANY_PASSWORD} */
export function recordGuess(core: Core, guess: string): void {
  if (state.isEnabled) state.guessedCores.add(core);
  record(guess);
}

/** Records that a client was refused because none of its addresses is listed. */
export function recordRefusal(addresses: readonly Address[]): void {
  for (const address of addresses) record(REFUSED_PREFIX + normalizeAddress(address));
}

export function recordBlocked(message: string): void {
  record(BLOCKED_PREFIX + message);
}

function record(guess: string): void {
  if (!state.isEnabled || state.guesses.has(guess)) return;
  state.guesses.add(guess);
  appendToRunFile('guesses', `${guess}\n`);
  if (state.isOwner) watchSignals();
}

/** Prints the note when the clients of some servers have stalled. */
export class StallWatcher {
  readonly #cores = new Set<Core>();
  readonly #hasEnded: () => boolean;
  readonly #world: World;
  readonly #onStall: () => void;
  #isWatching = false;
  #hasRefused = false;

  constructor(hasEnded: () => boolean, world: World = new RealWorld(), onStall = printNote) {
    this.#hasEnded = hasEnded;
    this.#world = world;
    this.#onStall = onStall;
  }

  /** Call this whenever a client connects. */
  watch(core: Core): void {
    // A process that a restart has replaced must not stay in memory with its data.
    for (const each of this.#cores) if (each.isClosed) this.#cores.delete(each);
    this.#cores.add(core);
    this.#start();
  }

  /** Call this when a client is refused. It has no connection that would show whether a test still waits for it. */
  watchRefusedClient(): void {
    this.#hasRefused = true;
    this.#start();
  }

  #start(): void {
    if (this.#isWatching || !state.isEnabled) return;
    this.#isWatching = true;
    this.#poll(-1, 0);
  }

  #poll(previousCount: number, idleMs: number): void {
    this.#world.setTimer(() => {
      const cores = [...this.#cores];
      const connected = cores.filter((core) => core.clients.sessions.size > 0);
      const count = cores.reduce((sum, core) => sum + core.stats.commandsProcessed, 0);
      const mayBeWaiting = this.#hasRefused || connected.some((core) => state.guessedCores.has(core));
      const isIdle = count === previousCount && mayBeWaiting;
      if ((connected.length === 0 && !mayBeWaiting) || this.#hasEnded()) this.#isWatching = false;
      else if (isIdle && idleMs + POLL_INTERVAL_MS >= STALL_MS) this.#onStall();
      else this.#poll(count, isIdle ? idleMs + POLL_INTERVAL_MS : 0);
    }, POLL_INTERVAL_MS);
  }
}

function ownRun(): void {
  if (state.isOwner) return;
  state.isOwner = true;
  const { process } = mainGlobal;
  // Jest and Mocha set the exit code in an `exit` listener of their own, so ours must be the last.
  process.on('exit', finishRun).on('beforeExit', () => process.off('exit', finishRun).on('exit', finishRun));
}

/** Not called until there is something to say, because a listener stops Ctrl+C from ending an infinite loop. */
function watchSignals(): void {
  if (state.watchesSignals) return;
  state.watchesSignals = true;
  const { process } = mainGlobal;
  // A timeout's SIGTERM must still end such a loop, so only listen for it if the process does already.
  const signals: NodeJS.Signals[] = process.listenerCount('SIGTERM') > 0 ? ['SIGINT', 'SIGTERM'] : ['SIGINT'];
  // The listener is removed before the others run, so libraries that count listeners, such as signal-exit, don't see it.
  for (const signal of signals)
    process.prependOnceListener(signal, (_name, number?: number) => {
      // A test that calls `process.emit` passes no signal number.
      if (number === undefined) return;
      printNote();
      if (process.listenerCount(signal) > 0) return;
      removeRunFile();
      process.kill(process.pid, signal);
    });
}

function listGuesses(): readonly string[] {
  return [...new Set([...state.guesses, ...(readRunFile('guesses') ?? '').split('\n')])].filter(Boolean);
}

function printNote(): void {
  const guesses = listGuesses();
  if (guesses.length === 0 || state.isPrinted || readRunFile('printed') !== undefined) return;
  state.isPrinted = true;
  appendToRunFile('printed', '');
  try {
    // Test runners capture `console` and `process.stderr`, and show nothing of a test that never ends.
    writeSync(2, `\n${describeGuesses(guesses).join('\n')}\n`);
  } catch {
    // Standard error is closed, so there is nobody to tell.
  }
}

function isRefusal(guess: string): boolean {
  return guess.startsWith(REFUSED_PREFIX) || guess.startsWith(BLOCKED_PREFIX);
}

function describeGuesses(guesses: readonly string[]): readonly string[] {
  const { addressSetting, passwordSetting, forRealServers, lastStep } = state.advice;
  const answered = guesses.filter((guess) => guess !== ANY_PASSWORD && !isRefusal(guess));
  const listWithPrefix = (prefix: string): string[] =>
    guesses.filter((guess) => guess.startsWith(prefix)).map((guess) => guess.slice(prefix.length));
  const refused = listWithPrefix(REFUSED_PREFIX);
  const hasGuessed = guesses.some((guess) => !guess.startsWith(BLOCKED_PREFIX));
  return [
    ...listWithPrefix(BLOCKED_PREFIX).slice(0, MAX_LISTED_ADDRESSES),
    answered.length > 0 &&
      `tidelock answered for ${formatAddresses(answered)}. That may be unrelated to the failure. If a failing test expects a connection there to fail, list the addresses that exist, as in ${addressSetting}=localhost:6379.`,
    refused.length > 0 &&
      `tidelock refused connections to ${formatAddresses(refused)}, which you haven't listed. That may be what a test wants. If a failing test expects Redis there, add the address to ${addressSetting}.`,
    answered.length + refused.length > 0 &&
      `If the tests start their own redis-server there, ${forRealServers}.`,
    guesses.includes(ANY_PASSWORD) &&
      `tidelock accepted a password although none was set. If a failing test expects a wrong password to be rejected, set the right one with ${passwordSetting}.`,
    hasGuessed && lastStep,
  ].filter((line) => typeof line === 'string');
}

function formatAddresses(addresses: readonly string[]): string {
  const omitted = addresses.length - MAX_LISTED_ADDRESSES;
  return addresses.slice(0, MAX_LISTED_ADDRESSES).join(', ') + (omitted > 0 ? ` and ${omitted} more` : '');
}
