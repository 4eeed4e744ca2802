/** Rewords the errors of the `redis` table for Valkey, which calls the table `server`. */
import { bytes } from '../../../base/bytes.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { type Library, LuaError, LuaTable, type LuaValue } from '../../../vm/index.ts';

/** These functions aren't wrapped, because their errors mostly come from commands and don't mention `redis.`. */
const MEMBERS_WITHOUT_REWORDING: ReadonlySet<string> = new Set(['call', 'pcall']);

/**
 * Errors that Valkey only detects after the library has loaded, so they lack the "Error registering functions" prefix.
 * Throwing them early is safe, because `pcall` isn't available while a library loads.
 */
const POST_LOAD_ERROR_PATTERN = /^ERR (Library names can only|Function already exists)/;

/** Wraps the members so that their errors say, for example, `server.log()` instead of `redis.log()`. */
export function withValkeyMessages(members: Library): Library {
  return Object.fromEntries(
    Object.entries(members).map(([name, member]) => [
      name,
      typeof member === 'function' && !MEMBERS_WITHOUT_REWORDING.has(name)
        ? withRewordedErrors(member)
        : member,
    ]),
  );
}

function withRewordedErrors<Result>(
  member: (...args: LuaValue[]) => Result,
): (...args: LuaValue[]) => Result {
  return (...args) => {
    try {
      return member(...args);
    } catch (error) {
      const table = error instanceof LuaError ? error.value : undefined;
      const text = table instanceof LuaTable ? table.get('err') : undefined;
      if (typeof text === 'string' && POST_LOAD_ERROR_PATTERN.test(text))
        throw new ErrorReply(text.replace('Library', 'Function'));
      if (table instanceof LuaTable && typeof text === 'string')
        table.set(bytes('err'), bytes(text.replaceAll('redis.', 'server.')));
      throw error;
    }
  };
}
