/** Recognises copies of a function library that only differ in a name which the application chooses at run time. */
import { type ByteString, bytes } from '../../../base/bytes.ts';

interface Called {
  readonly source: ByteString;
  readonly functionName?: string | undefined;
}

const LIBRARY_NAME_PATTERN = /^(#![^\n]*?[ \t]["']?name=["']?)(\w+)/i;

/**
 * Removes the library's name from a function's source. Copies can only be loaded side by side if their functions' names
 * differ too, so it is also removed from a function's name that contains it. A script is returned unchanged.
 */
export function withoutLibraryName(called: Called): Called {
  const { source, functionName } = called;
  const [head, start, name] = (functionName === undefined ? null : LIBRARY_NAME_PATTERN.exec(source)) ?? [];
  if (head === undefined || name === undefined) return called;
  const body = source.slice(head.length);
  return functionName?.includes(name)
    ? {
        source: bytes(start + body.replaceAll(name, '\0')),
        functionName: functionName.replaceAll(name, '\0'),
      }
    : { source: bytes(start + body), functionName };
}
