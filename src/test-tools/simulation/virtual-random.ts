/** The random numbers of a simulated process: `Math.random`, and the random functions of `crypto`. */

import {
  type randomBytes as realBytes,
  type randomFillSync as realFill,
  webcrypto as realWebcrypto,
} from 'node:crypto';
import type { World } from '../../base/world.ts';
import { createVirtualSubtle } from './builtin/subtle.ts';
import { cloneWithOverrides } from './clone.ts';
import { NO_MONITOR, type ProcessMonitor } from './process-monitor.ts';

type ResultCallback = (error: null, value: unknown) => void;
const BYTE_VALUE_COUNT = 256;
/** Random buffers up to this many bytes are reported to the monitor, because they may become lock values. */
const MAX_REPORTED_BYTES = 64;

/** Creates a `Math` whose `random` uses the simulated process's random generator. */
export function createVirtualMath(world: World): Math {
  return cloneWithOverrides(Math, { random: () => world.random() });
}

/**
 * Creates the members of `node:crypto` that use randomness, on the simulated process's random generator. Hashes and ciphers
 * need no replacement.
 */
export function createCryptoOverrides(world: World, monitor: ProcessMonitor = NO_MONITOR) {
  const fill = <View extends ArrayBufferView>(view: View): View => {
    const bytes = Buffer.isBuffer(view) ? view : Buffer.from(view.buffer, view.byteOffset, view.byteLength);
    for (let i = 0; i < bytes.length; i++) bytes[i] = Math.floor(world.random() * BYTE_VALUE_COUNT);
    if (bytes.length <= MAX_REPORTED_BYTES) monitor.onRandomValue(bytes.toString('hex'));
    return view;
  };
  const draw = (size: number) => fill(Buffer.alloc(size));
  const later = (value: unknown, done: ResultCallback) => world.defer(() => done(null, value));
  const randomUUID = () => {
    const uuid = formatUuid(draw(16));
    monitor.onRandomValue(uuid);
    return uuid;
  };
  const randomBytes = (size: number, done?: ResultCallback) =>
    done === undefined ? draw(size) : later(draw(size), done);
  const randomInt = (first: number, second?: number | ResultCallback, done?: ResultCallback) => {
    const [min, max] = typeof second === 'number' ? [first, second] : [0, first];
    const value = min + Math.floor(world.random() * (max - min));
    const answer = typeof second === 'function' ? second : done;
    return answer === undefined ? value : later(value, answer);
  };
  const randomFill = (view: ArrayBufferView, done: ResultCallback) => later(fill(view), done);
  const subtle = createVirtualSubtle(world);
  const webcrypto = cloneWithOverrides(realWebcrypto, { getRandomValues: fill, randomUUID, subtle });
  return {
    randomBytes: randomBytes as typeof realBytes,
    pseudoRandomBytes: randomBytes,
    randomFillSync: fill as typeof realFill,
    randomFill,
    randomInt,
    randomUUID,
    getRandomValues: fill,
    subtle,
    webcrypto,
  };
}

/** A version 4 UUID (RFC 9562) from 16 random bytes. */
function formatUuid(bytes: Buffer): string {
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}
