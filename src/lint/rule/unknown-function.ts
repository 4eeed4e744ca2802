/** A function that a library does not have, such as `table.unpack`. */
import { memberOf, namesIn } from '../sandbox/globals.ts';
import { withAdvice } from '../sandbox/replacement.ts';
import type { Settings } from '../value/frame.ts';

export function reportUnknownFunction(path: string, at: number, { globals, report }: Settings): void {
  const owner = path.slice(0, path.lastIndexOf('.'));
  const table = memberOf(globals, owner, '')?.table;
  const known = table?.kind === 'library' ? namesIn(table.members).map((each) => `${owner}.${each}`) : [];
  const text = `there is no ${path}`;
  const isLoading = known.includes(path);
  report(
    'unknown-function',
    at,
    isLoading ? `${text} while the library is loaded` : withAdvice(text, path, known),
  );
}
