/** Tells what a Proxy, a spy or a fake does to the methods of an ioredis client, and which client is behind it. */
import { hasMethod } from '../transport/has-method.ts';
import type { ScriptCommand } from '../transport/sender.ts';
import { isStockMethod } from '../transport/stock-method.ts';
import { findBoundClient, readIfStable } from '../transport/wrapper.ts';
import { createStockEvalsha } from './internals.ts';

type MethodCheck = (command: ScriptCommand, wantsBuffers?: boolean) => boolean;

export interface MethodChecks {
  /** Whether a command's methods are the library's own, so that they may be bypassed. */
  readonly isStock: MethodCheck;
  /**
   * Whether they are the library's own, or appear to be bound copies of them, as on BullMQ's client. This goes by a
   * function's name, so it may only decide what is sent through the method, and never that the method is bypassed.
   */
  readonly isForwarded: MethodCheck;
}

const METHOD_NAMES = {
  script: { strings: ['evalsha', 'eval'], buffers: ['evalshaBuffer', 'evalBuffer'] },
  function: { strings: ['fcall'], buffers: ['fcallBuffer'] },
};
/** The library's methods have no name of their own. */
const BOUND_NAME_PATTERN = /^(?:bound )+$/;

export function createMethodChecks(client: object): MethodChecks {
  const sample = createStockEvalsha(client);
  const checkAll =
    (check: (name: string) => boolean): MethodCheck =>
    (command, wantsBuffers) =>
      METHOD_NAMES[command === 'FCALL' ? 'function' : 'script'][wantsBuffers ? 'buffers' : 'strings'].every(
        check,
      );
  const isStockOn = (owner: object, name: string) => isStockMethod(Reflect.get(owner, name), sample);
  const isBound = (name: string) =>
    BOUND_NAME_PATTERN.test(Reflect.get(client, name)?.name) && isStockOn(findBoundClient(client), name);
  return {
    isStock: checkAll((name) => isStockOn(client, name)),
    isForwarded: checkAll((name) => isStockOn(client, name) || isBound(name)),
  };
}

/**
 * Returns an object that is the same for a client and all its wrappers. Each client has its own `options`, which every Proxy
 * passes on. Pipelines and some fakes share theirs, but those can't be duplicated.
 */
export function identityOf(client: object): object {
  if (!hasMethod(client, 'duplicate')) return client;
  return readIfStable(() => (client as { readonly options?: unknown }).options) ?? client;
}
