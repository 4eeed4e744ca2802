/** Types for a function library: its name, its source, and the functions that it registered when it was loaded. */
import type { ByteString } from '../../../base/bytes.ts';
import type { LuaFunction } from '../../../vm/index.ts';
import type { ScriptFlag } from '../flag.ts';

export interface LibraryFunction {
  /** The name as registered. FCALL matches it case-insensitively. */
  readonly name: ByteString;
  readonly description: ByteString | undefined;
  readonly flags: ReadonlySet<ScriptFlag>;
  readonly body: LuaFunction;
  /** Whether the function may use library variables or tables that change between calls. Only ask between calls. */
  keepsState(): boolean;
}

export interface FunctionLibrary {
  readonly name: ByteString;
  /** The full source including the shebang line, for FUNCTION DUMP. */
  readonly source: ByteString;
  readonly functions: readonly LibraryFunction[];
}
