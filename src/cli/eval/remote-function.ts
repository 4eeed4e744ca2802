/**
 * Runs a function of a library on a real server. The library is loaded under versioned names, as typed functions do it,
 * so it never replaces one that the server's applications use. It is deleted again afterwards.
 */
import { type ByteString, bytes, fromText, toText } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import { makeSandboxes } from '../../script-tools/lint/sandbox/globals.ts';
import { type Library, readLibrary } from '../../script-tools/typed-script/signature/library.ts';
import type { RemoteConnection } from '../data/connection.ts';

/** @throws Error if the library is invalid, or if its names can't be versioned */
export function readVersionedLibrary(source: ByteString): Library {
  const library = readLibrary(source, makeSandboxes());
  if (library === undefined)
    throw new Error('the library does not compile: run it without --url, or run tidelock lint, to see why');
  return library;
}

/**
 * Returns the action that calls a function, or that lists all functions if `name` is undefined.
 * @param args the number of keys, the keys and the arguments
 * @throws Error if the library has no such function
 */
export function createFunctionCall(
  library: Library,
  name: string | undefined,
  args: readonly ByteString[],
): (remote: RemoteConnection) => Promise<Reply> {
  const names = library.functions.map((each) => each.name);
  if (name === undefined) return async () => names.map(fromText);
  // Redis ignores the case of function names.
  const called = library.functions.find((each) => each.name.toLowerCase() === name.toLowerCase());
  if (called === undefined)
    throw new Error(`the library has no function ${name}; it has ${names.join(', ')}`);
  return async (remote) => {
    const loaded = await remote.call([bytes('FUNCTION'), bytes('LOAD'), library.source]);
    const wasThere =
      loaded instanceof ErrorReply && loaded.text === `ERR Library '${library.name}' already exists`;
    if (loaded instanceof ErrorReply && !wasThere) return loaded;
    const reply = await remote.call([bytes('FCALL'), bytes(called.versionedName), ...args]);
    const deleted = wasThere
      ? undefined
      : await remote.call(['FUNCTION', 'DELETE', library.name].map(fromText));
    if (deleted instanceof ErrorReply)
      console.error(
        `Warning: the library ${library.name} is still on the server: ${toText(bytes(deleted.text))}`,
      );
    return reply;
  };
}
