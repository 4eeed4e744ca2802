/**
 * Loads a function library as FUNCTION LOAD does, to learn what it registers. Loading runs the library's top-level code,
 * which is safe because that code cannot call commands.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { behaviourOf } from '../../../embedded/compat/compat.ts';
import { NO_FUNCTIONS_REGISTERED } from '../../../embedded/scripting/function/function-registry.ts';
import { LibraryVm } from '../../../embedded/scripting/function/library-vm.ts';
import type { Probe } from '../../../vm/code/probe.ts';
import type { Proto } from '../../../vm/code/proto.ts';
import { TOKEN } from '../../../vm/code/token.ts';
import type { LuaVm } from '../../../vm/index.ts';
import { Random } from '../../../vm/stdlib/random.ts';
import { readTokens, type Token } from '../syntax/token-list.ts';
import { STUB_HOST } from './globals.ts';

export interface LoadedFunction {
  readonly name: ByteString;
  readonly isReadonly: boolean;
  /** The callback's code, unless it is a built-in function. */
  readonly proto: Proto | undefined;
}

export type LibraryLoad =
  | {
      readonly kind: 'loaded';
      readonly functions: readonly LoadedFunction[];
      /** The `indexInChunk` of each Lua function that ran during the load. */
      readonly calledIndexes: ReadonlySet<number>;
    }
  | { readonly kind: 'failed'; readonly error: ErrorReply };

/** @param body the source without its `#!lua` line. If its code uses the name `server`, it is loaded as Valkey does. */
export function loadLibrary(
  body: ByteString,
  {
    acceptsKeyLocking = true,
    tokens = readTokens(body).tokens,
  }: { readonly acceptsKeyLocking?: boolean; readonly tokens?: readonly Token[] } = {},
): LibraryLoad {
  const isForValkey = tokens.some(({ kind, text }) => kind === TOKEN.NAME && text === 'server');
  const host = isForValkey ? { ...STUB_HOST, compat: behaviourOf('valkey-8.1') } : STUB_HOST;
  const calledIndexes = new Set<number>();
  let vm: LuaVm | undefined;
  const onVmCreated = (created: LuaVm): void => {
    vm = created;
    vm.addProbe(createCallProbe(calledIndexes));
  };
  try {
    const functions = new LibraryVm(host, new Random(), {
      acceptsKeyLocking: () => acceptsKeyLocking,
      onVmCreated,
    })
      .load(body)
      .map(({ name, flags, body: callback }) => ({
        name,
        isReadonly: flags.has('no-writes'),
        proto: callback.isBuiltin ? undefined : vm?.protoOf(callback),
      }));
    return functions.length > 0
      ? { kind: 'loaded', functions, calledIndexes }
      : { kind: 'failed', error: NO_FUNCTIONS_REGISTERED };
  } catch (error) {
    if (!(error instanceof ErrorReply)) throw error;
    return { kind: 'failed', error };
  }
}

function createCallProbe(calledIndexes: Set<number>): Probe {
  return {
    before: ({ proto, pc, bindValue }) =>
      pc === 0 ? `${bindValue(calledIndexes)}.add(${proto.indexInChunk});` : '',
  };
}
