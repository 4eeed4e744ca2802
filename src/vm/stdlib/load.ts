/**
 * `load` and `loadstring`. They return compile errors as nil plus a message. As in Redis, bytecode isn't accepted: it
 * is treated as source, and so is a syntax error.
 */
import { badType, raise } from '../error/error.ts';
import { checkString, optString } from '../runtime/argument.ts';
import type { Library } from '../runtime/builtin.ts';
import type { Host } from '../runtime/host.ts';
import {
  firstResult,
  type GeneratorOf,
  type LuaFunction,
  type LuaGenerator,
  type LuaResult,
  type LuaValue,
} from '../value/value.ts';

type Compile = (source: string, chunkName: string) => LuaFunction;

function tryLoad(host: Host, load: () => LuaFunction): LuaResult {
  const undo = makeLoadErrorHandler(host);
  try {
    return load();
  } catch (thrown) {
    return undo(thrown);
  }
}

function* tryLoadGenerator(host: Host, load: () => GeneratorOf<LuaFunction>): LuaGenerator {
  const undo = makeLoadErrorHandler(host);
  try {
    return yield* load();
  } catch (thrown) {
    return undo(thrown);
  }
}

/**
 * Saves the VM's call state, and returns an error handler. The handler restores that state, and returns nil and the
 * error message as Lua results.
 */
function makeLoadErrorHandler({ runtime: { state } }: Host): (thrown: unknown) => LuaResult {
  const { at, depth, nesting } = state;
  return (thrown) => {
    const error = state.toLuaError(thrown);
    state.at = at;
    state.depth = depth;
    state.nesting = nesting;
    return [undefined, error.value];
  };
}

/** Calls the reader function until it returns nil or an empty string. */
function readFragments(host: Host, reader: LuaValue): string {
  let source = '';
  for (;;) {
    const piece = firstResult(host.call(reader));
    if (isEndOfInput(piece)) return source;
    source += checkString(1, piece);
  }
}

function* readFragmentsGenerator(host: Host, reader: LuaValue): GeneratorOf<string> {
  let source = '';
  for (;;) {
    const piece = firstResult(yield* host.callGenerator(reader));
    if (isEndOfInput(piece)) return source;
    source += checkString(1, piece);
  }
}

function isEndOfInput(piece: LuaValue): boolean {
  if (piece === undefined || piece === '') return true;
  if (typeof piece === 'string' || typeof piece === 'number') return false;
  return raise('reader function must return a string');
}

/** Reads the arguments of `load`. */
function checkLoadArguments(args: readonly LuaValue[]): {
  readonly reader: LuaValue;
  readonly chunkName: string;
} {
  const [reader, name] = args;
  if (typeof reader !== 'function') badType(1, 'function', reader, args.length);
  return { reader, chunkName: optString(2, name, '=(load)') };
}

export function loadLibrary(host: Host, compile: Compile): Library {
  return {
    load: {
      plain: (...args) => {
        const { reader, chunkName } = checkLoadArguments(args);
        return tryLoad(host, () => compile(readFragments(host, reader), chunkName));
      },
      generator: (...args) => {
        const { reader, chunkName } = checkLoadArguments(args);
        return tryLoadGenerator(host, function* () {
          return compile(yield* readFragmentsGenerator(host, reader), chunkName);
        });
      },
    },
    loadstring: (...args) => {
      const source = checkString(1, args[0], args.length);
      const chunkName = optString(2, args[1], source);
      return tryLoad(host, () => compile(source, chunkName));
    },
  };
}
