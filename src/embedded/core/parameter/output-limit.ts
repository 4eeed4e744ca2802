/**
 * Implements `client-output-buffer-limit`: how much unread output may accumulate for each class of client before the
 * client is disconnected.
 */
import type { World } from '../../../base/world.ts';
import { parseMemory } from './memory-size.ts';

export interface OutputLimit {
  /** Exceeding this disconnects the client immediately. 0 means no limit. */
  readonly hardBytes: number;
  /** Exceeding this for `softSeconds` disconnects the client. 0 means no limit. */
  readonly softBytes: number;
  readonly softSeconds: number;
}

export type ClientClass = 'normal' | 'slave' | 'pubsub';
export type OutputLimits = Readonly<Record<ClientClass, OutputLimit>>;

/** Parses a value of `client-output-buffer-limit`. Classes that it doesn't mention keep their limits from `present`. */
export function parseOutputLimits(text: string, present: OutputLimits): OutputLimits | { problem: string } {
  const args = text.split(' ').filter((arg) => arg !== '');
  if (args.length % 4 !== 0) return { problem: 'Wrong number of arguments in buffer limit configuration.' };
  const limits = { ...present };
  for (let i = 0; i < args.length; i += 4) {
    const [name = '', hard = '', soft = '', seconds = ''] = args.slice(i, i + 4);
    const limitedClass = parseClientClass(name);
    if (limitedClass === undefined)
      return { problem: 'Invalid client class specified in buffer limit configuration.' };
    const hardBytes = parseMemory(hard);
    const softBytes = parseMemory(soft);
    if (hardBytes === undefined || softBytes === undefined || !/^\d{1,10}$/.test(seconds))
      return { problem: 'Error in hard, soft or soft_seconds setting in buffer limit configuration.' };
    limits[limitedClass] = { hardBytes, softBytes, softSeconds: Number(seconds) };
  }
  return limits;
}

/** Formats the limits for CONFIG GET. */
export function formatOutputLimits(limits: OutputLimits): string {
  return (['normal', 'slave', 'pubsub'] as const)
    .map((name) => {
      const { hardBytes, softBytes, softSeconds } = limits[name];
      return `${name} ${hardBytes} ${softBytes} ${softSeconds}`;
    })
    .join(' ');
}

function parseClientClass(name: string): ClientClass | undefined {
  const arg = name.toLowerCase();
  if (arg === 'replica') return 'slave';
  return arg === 'normal' || arg === 'slave' || arg === 'pubsub' ? arg : undefined;
}

const UNLIMITED: OutputLimit = { hardBytes: 0, softBytes: 0, softSeconds: 0 };

export const NO_OUTPUT_LIMITS: OutputLimits = { normal: UNLIMITED, slave: UNLIMITED, pubsub: UNLIMITED };

/** Checks one client's output buffer against its limits, and tracks how long it has exceeded the soft limit. */
export class OutputLimitMonitor {
  #softLimitExceededAtMs: number | undefined;

  /**
   * Returns how much longer the client may leave this much output unread: 0 to disconnect now, or undefined for no
   * limit.
   */
  remainingGraceMs(
    unreadBytes: number,
    { hardBytes, softBytes, softSeconds }: OutputLimit,
    clock: Pick<World, 'monotonicMs'>,
  ): number | undefined {
    if (hardBytes !== 0 && unreadBytes > hardBytes) return 0;
    if (softBytes === 0 || unreadBytes <= softBytes) {
      this.#softLimitExceededAtMs = undefined;
      return undefined;
    }
    const nowMs = clock.monotonicMs();
    this.#softLimitExceededAtMs ??= nowMs;
    return Math.max(0, this.#softLimitExceededAtMs + softSeconds * 1000 + 1 - nowMs);
  }
}
