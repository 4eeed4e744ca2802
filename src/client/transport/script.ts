/** A Lua script, in the two forms in which it can be sent. */
import { createHash } from 'node:crypto';

/** A Lua script that an {@link Instance} must run. */
export interface Script {
  /** The script's file name in the package's `lua/redlock` directory, without the extension. */
  readonly name: string;
  /** The Lua source, for `EVAL`. */
  readonly source: string;
  /** The SHA1 digest of the source as 40 hex digits, for `EVALSHA`. */
  readonly sha1: string;
  /**
   * Whether the first call should use `EVAL` even on a wrapped client.
   * @internal
   */
  readonly startsWithEval?: true;
}

export function createScript(name: string, source: string): Script {
  return { name, source, sha1: createHash('sha1').update(source).digest('hex') };
}
