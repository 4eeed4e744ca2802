/**
 * Writes definitions for lua-language-server, in the layout of its add-ons: a `config.json`, and Lua files in
 * `library`.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytes, toText } from '../../base/bytes.ts';
import { assertReplaceable, writeOutputFile } from '../terminal/output-file.ts';
import bit from './library/bit.lua';
import encoding from './library/encoding.lua';
import redis from './library/redis.lua';
import { generateCommandDefinitions } from './redis-call.ts';

/**
 * lua-language-server offers to apply these settings to projects whose files match one of the Lua patterns in `words`.
 */
const ADDON_CONFIGURATION = {
  name: 'Redis scripts',
  words: ['redis%.p?call'],
  settings: {
    'Lua.runtime.version': 'Lua 5.1',
    // These standard libraries aren't available in Redis scripts.
    'Lua.runtime.builtin': { debug: 'disable', io: 'disable', os: 'disable', package: 'disable' },
  },
};

export function generateDefinitionFiles(): Readonly<Record<string, string>> {
  return {
    'config.json': `${JSON.stringify(ADDON_CONFIGURATION, undefined, 2)}\n`,
    'library/redis.lua': decodeUtf8(redis),
    'library/command.lua': generateCommandDefinitions(),
    'library/encoding.lua': decodeUtf8(encoding),
    'library/bit.lua': decodeUtf8(bit),
  };
}

/** `.lua` files are imported as byte strings, so decode them as UTF-8. */
function decodeUtf8(lua: string): string {
  return toText(bytes(lua));
}

/** @throws Error if the directory contains another tool's config.json or Lua files, or can't be written */
export async function writeDefinitions(directory: string): Promise<void> {
  const known = await readFile(join(directory, 'config.json'), 'utf8').catch(() => undefined);
  if (known !== undefined && !known.includes(`"name": "${ADDON_CONFIGURATION.name}"`))
    throw new Error(
      `${join(directory, 'config.json')} was not written by tidelock: choose another directory`,
    );
  const files = Object.entries(generateDefinitionFiles());
  // Only the config.json shows that Lua files with these names are tidelock's.
  if (known === undefined) for (const [name] of files) assertReplaceable(join(directory, name));
  for (const [name, text] of files) writeOutputFile(join(directory, name), text, { isLua: true });
  const library = join(directory, 'library').replaceAll('\\', '/');
  console.log(
    `Wrote the definitions. Add this to .luarc.json: { "workspace.library": [${JSON.stringify(library)}] }`,
  );
}
