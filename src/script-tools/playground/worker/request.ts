/** Builds the Redis commands that run the editor's script. */
import { type ByteString, bytes, fromText } from '../../../base/bytes.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import type { Input } from '../protocol.ts';

/** Returns EVAL for a script, or FUNCTION LOAD followed by FCALL for a function library. */
export function buildRequests({
  script,
  functionName,
  keys,
  args,
}: Input): readonly (readonly ByteString[])[] {
  const source = fromText(script);
  const [names = [], others = []] = [keys, args].map((text) => splitArguments(fromText(text)) ?? []);
  const argv = [fromText(`${names.length}`), ...names, ...others];
  if (!isLibrary(source)) return [[bytes('EVAL'), source, ...argv]];
  return [
    ['FUNCTION', 'LOAD', 'REPLACE', source].map(bytes),
    [bytes('FCALL'), fromText(functionName), ...argv],
  ];
}
