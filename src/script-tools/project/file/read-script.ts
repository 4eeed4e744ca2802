/** Reads a Lua file that the user names, and expands its includes. */
import type { ByteString } from '../../../base/bytes.ts';
import { readExpanded } from '../../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../../embedded/scripting/include/expanded-script.ts';
import { findFiles } from './find-files.ts';
import { readText } from './read-text.ts';

const read = (file: string): Promise<ByteString> => readText(file, 'the script');

/**
 * Reads a script in order to run it.
 * @throws Error if the file or one of its includes can't be read, because the script would run without that code
 */
export async function readScript(file: string): Promise<ExpandedScript> {
  const text = await read(file);
  const script = await readExpanded(file, async (each) => (each === file ? text : read(each)));
  if (script.includeErrors.length === 0) return script;
  if (!(await isExpanded(text)))
    throw new Error(
      `${script.includeErrors.join('\n')}\nCorrect the name, or remove the @include line if the script already contains that code.`,
    );
  const origins = text.split('\n').map((_, index) => ({ file, line: index + 1 }));
  return { text, origins, includedFiles: new Set(), includeErrors: [] };
}

/**
 * Whether the text is a script of the current project with its includes expanded. The output of `tidelock bundle` keeps
 * its `@include` lines and has no marker, which would change its SHA1, so only its source can tell.
 */
async function isExpanded(text: ByteString): Promise<boolean> {
  for (const source of findFiles(['**/*.lua'])) {
    const script = await readExpanded(source, read).catch(() => undefined);
    if (
      script?.includeErrors.length === 0 &&
      script.includedFiles.size > 0 &&
      script.text.trimEnd() === text.trimEnd()
    )
      return true;
  }
  return false;
}
