/** Finds a function in a library whose name, and perhaps whose functions' names, the application chooses at run time. */
import { type ByteString, bytes, fromText } from '../../base/bytes.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { loadLibrary } from '../../script-tools/lint/sandbox/load-library.ts';
import { assembleScript } from '../../script-tools/project/embedded/assembled-script.ts';
import type { EmbeddedScript } from '../../script-tools/project/embedded/embedded-script.ts';
import { blankShebang } from '../../script-tools/project/embedded/match-script.ts';

const UNKNOWN_NAME = 'RUNTIME_NAME';

/**
 * Returns a script's text, with a stand-in for an unknown library name. Returns undefined if anything else is unknown,
 * because that could contain line breaks and shift the line numbers.
 */
export function completeSource({
  text,
  fragments,
  dynamicFragments,
}: EmbeddedScript): ByteString | undefined {
  if (dynamicFragments.length === 0) return text;
  const firstLine = fragments.slice(
    0,
    fragments.findIndex((each) => each.kind === 'known' && each.value.includes('\n')) + 1,
  );
  const names = firstLine.flatMap((each) => (each.kind === 'unknown' ? each.expression : []));
  if (!isLibrary(text) || !dynamicFragments.every(({ expression }) => names.includes(expression)))
    return undefined;
  return fromText(assembleScript(fragments, () => UNKNOWN_NAME).text);
}

/** Returns the names that a library registers. If it can't be loaded, any of its strings may be one. */
export function listFunctionNames(source: ByteString): readonly string[] {
  const load = loadLibrary(bytes(blankShebang(source)));
  return load.kind === 'loaded'
    ? load.functions.map(({ name }) => name)
    : (source.match(/(?<=["'])\w+(?=["'])/g) ?? []);
}

/** Returns the library as it would have to be named to register this function, or undefined if no name would do. */
export function fitToFunction(
  source: ByteString,
  registered: readonly string[],
  functionName: string,
): ByteString | undefined {
  for (const name of registered) {
    const pattern = new RegExp(`^${name.replaceAll(UNKNOWN_NAME, '(\\w+)')}$`, 'i');
    const match = pattern.exec(functionName) ?? pattern.exec(stripVersionSuffix(functionName) ?? '');
    if (match !== null) return bytes(source.replaceAll(UNKNOWN_NAME, match[1] ?? UNKNOWN_NAME));
  }
  return undefined;
}

/** Whether a library with code that is only known at run time seems to register this function. */
export function mayRegisterAtRunTime(script: EmbeddedScript, functionName: string): boolean {
  if (!isLibrary(script.text) || completeSource(script) !== undefined) return false;
  const names = listFunctionNames(fromText(assembleScript(script.fragments, () => UNKNOWN_NAME).text));
  return (
    fitToFunction(
      script.text,
      names.filter((name) => name !== UNKNOWN_NAME),
      functionName,
    ) !== undefined
  );
}
