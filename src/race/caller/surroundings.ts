/**
 * Surroundings: while callers run, time, random numbers and connections to Redis of this process are those of the caller
 * whose turn it is. Functions of Node are replaced where all code finds them, and put back at the end.
 */
import crypto from 'node:crypto';
import dns from 'node:dns';
import dnsPromises from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import tls from 'node:tls';
import { microtask, nextTick, nextTurn } from '../../base/event-loop.ts';
import type { Timer, World } from '../../base/world.ts';
import { NO_NETWORK } from '../../lab/process/network.ts';
import { virtualDate } from '../../lab/process/virtual-date.ts';
import { virtualDns } from '../../lab/process/virtual-net.ts';
import { virtualCrypto, virtualMath } from '../../lab/process/virtual-random.ts';
import { type ConnectOptions, VirtualSocket } from '../../lab/process/virtual-socket.ts';
import { abortSignalOf, virtualTimers } from '../../lab/process/virtual-timer.ts';
import { CallerClock, withoutReferences } from './clock.ts';
import { SERVER_ADDRESS } from './connection.ts';
import type { Stage } from './run.ts';

/** Client libraries, by the files that their code is in. */
const CLIENT_LIBRARY = /[\\/]node_modules[\\/][^:]*(redis|valkey)/i;
const NS_PER_MS = 1_000_000;
/** testing/servers.ts */
const SERVERS = Symbol.for('tidelock.servers');

type Names = Readonly<Record<string, unknown>>;
type Place = readonly [owner: object, own: Names];

/** Runs `work` in the surroundings of the callers. */
export async function surround<Result>(stage: Stage, work: () => Promise<Result>): Promise<Result> {
  const world = worldOf(stage);
  const places = [
    ...timePlaces(stage, world),
    ...randomPlaces(world),
    ...netPlaces(stage, world),
    ...embeddedPlaces(stage),
  ];
  const undo: (() => void)[] = [];
  try {
    for (const place of places) undo.push(...replace(place));
    syncBuiltinESMExports();
    return await work();
  } finally {
    for (const restore of undo.reverse()) restore();
    syncBuiltinESMExports();
  }
}

/** The world of whoever runs now. Between two runs time stands still. */
function worldOf(stage: Stage): World {
  const nobody = new CallerClock(0);
  const now = (): CallerClock => stage.current?.clock ?? nobody;
  return {
    nowMs: () => now().nowMs(),
    nowMicros: () => now().nowMicros(),
    monotonicMs: () => now().monotonicMs(),
    random: () => now().random(),
    randomName: (bytes) => now().randomName(bytes),
    defer: (callback) => now().defer(callback),
    setTimer: (callback, delayMs): Timer => now().setTimer(callback, delayMs),
  };
}

function timePlaces(stage: Stage, world: World): readonly Place[] {
  const { globals, promises } = virtualTimers(world);
  const Signal = abortSignalOf({
    setTimer: (callback, delayMs) =>
      (stage.current?.clock ?? new CallerClock(0)).setDeadline(callback, delayMs),
  });
  const { setTimeout, setInterval } = globals;
  // A timer may be older than the callers.
  const stop = (name: 'clearTimeout' | 'clearInterval') => {
    const [stopReal, stopOwn] = [globalThis[name], globals[name] as (timer: unknown) => void];
    return (timer: unknown): void => {
      stopOwn(timer);
      if (typeof timer === 'object' && timer !== null) stopReal(timer as NodeJS.Timeout);
    };
  };
  const own = {
    setTimeout,
    setInterval,
    clearTimeout: stop('clearTimeout'),
    clearInterval: stop('clearInterval'),
    // The test may have fake ones, which would stop the clients.
    setImmediate: nextTurn,
    clearImmediate: (immediate?: NodeJS.Immediate) => immediate?.[Symbol.dispose]?.(),
  };
  const hrtime = (since: readonly [number, number] = [0, 0]): [number, number] => {
    const nanos = BigInt(Math.round(world.monotonicMs() * NS_PER_MS)) - toNanos(since);
    return [Number(nanos / 1_000_000_000n), Number(nanos % 1_000_000_000n)];
  };
  const bigint = (): bigint => toNanos(hrtime());
  return [
    [globalThis, { ...own, Date: virtualDate(world), queueMicrotask: microtask }],
    [timers, own],
    [timersPromises, { setTimeout: promises.setTimeout, setInterval: promises.setInterval }],
    [performance, { now: () => world.monotonicMs() }],
    [process, { hrtime: Object.assign(hrtime, { bigint }), nextTick }],
    [AbortSignal, { timeout: Signal.timeout }],
  ];
}

function toNanos([seconds, nanos]: readonly [number, number]): bigint {
  return BigInt(seconds) * 1_000_000_000n + BigInt(nanos);
}

function randomPlaces(world: World): readonly Place[] {
  const own = virtualCrypto(world);
  const { randomBytes, pseudoRandomBytes, randomFillSync, randomFill, randomInt, randomUUID } = own;
  const { getRandomValues } = own.webcrypto;
  const named = { randomBytes, pseudoRandomBytes, randomFillSync, randomFill, randomInt, randomUUID };
  return [
    [Math, { random: virtualMath(world).random }],
    [crypto, named],
    // `crypto.getRandomValues` of the module is this one.
    [globalThis.crypto, { getRandomValues, randomUUID }],
  ];
}

/** Connections to Redis lead to the caller that runs, and so do the names of its hosts. */
function netPlaces(stage: Stage, world: World): readonly Place[] {
  const open = (...given: readonly unknown[]) => openSocket(stage, given);
  const connect = divert(net.connect, open);
  const names = virtualDns({ world, network: { ...NO_NETWORK, resolve: () => NO_NETWORK.localAddress } });
  const promises = names.promises as { readonly lookup: typeof dnsPromises.lookup };
  return [
    [net, { connect, createConnection: connect }],
    [tls, { connect: divert(tls.connect, open) }],
    [dns, { lookup: divert(dns.lookup, names.lookup as typeof dns.lookup) }],
    [dnsPromises, { lookup: divert(dnsPromises.lookup, promises.lookup) }],
  ];
}

/** Where `tidelock/register` has replaced ioredis, clients do not connect, but ask its servers for a way. */
function embeddedPlaces(stage: Stage): readonly Place[] {
  const servers = (globalThis as { readonly [SERVERS]?: object })[SERVERS];
  class Connector {
    #socket: VirtualSocket | undefined;

    check(): boolean {
      return true;
    }

    connect(): Promise<VirtualSocket> {
      this.#socket = openSocket(stage, []);
      return Promise.resolve(this.#socket);
    }

    disconnect(): void {
      this.#socket?.end();
    }
  }
  const connect = () => ({ Connector });
  return servers === undefined ? [] : [[servers, { connect, connectToCluster: connect }]];
}

type Call = (...given: never[]) => unknown;

/** Client libraries of Redis call `own`, everybody else the real function. */
function divert(real: Call, own: Call): Call {
  return (...given) => (isForRedis(given) ? own(...given) : real(...given));
}

function isForRedis([first]: readonly unknown[]): boolean {
  const port = typeof first === 'object' ? (first as ConnectOptions | null)?.port : first;
  return Number(port) === SERVER_ADDRESS.port || CLIENT_LIBRARY.test(new Error('for its stack').stack ?? '');
}

function openSocket({ current }: Stage, given: readonly unknown[]): VirtualSocket {
  // A client that was left behind gets no connection any more.
  const site = {
    world: withoutReferences(current?.clock ?? new CallerClock(0)),
    network: current ?? NO_NETWORK,
  };
  const socket = new VirtualSocket(site, {});
  const listener = given.find((each) => typeof each === 'function') as (() => void) | undefined;
  if (listener !== undefined) socket.once('connect', listener);
  socket.once('connect', () => socket.emit('secureConnect'));
  return socket.open(SERVER_ADDRESS);
}

/** Replaces members of an object, and returns what puts each back. */
function replace([owner, own]: Place): readonly (() => void)[] {
  return Object.entries(own).map(([name, value]) => {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, {
      value,
      writable: true,
      configurable: true,
      enumerable: before?.enumerable ?? false,
    });
    return () => {
      if (before === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, before);
    };
  });
}
