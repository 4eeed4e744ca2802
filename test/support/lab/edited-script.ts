/** The lock scripts with fragments replaced, for mutants. */
import { createScript } from '../../../src/client/transport/script.ts';
import { loadScripts, type ScriptName, type Scripts } from '../../../src/locks/redlock/script/scripts.ts';

/** Without a script's name, the edit applies to every script that contains the fragment. */
export type Edit = readonly [from: string | RegExp, to: string, script?: ScriptName];

/** @throws Error if a fragment is not found, because the mutant would then equal the original */
export function editScripts(...edits: readonly Edit[]): Scripts {
  const scripts = { ...loadScripts() };
  for (const [from, to, only] of edits) {
    const pattern = typeof from === 'string' ? from : new RegExp(from.source, 'g');
    let isFound = false;
    for (const name of only === undefined ? (Object.keys(scripts) as ScriptName[]) : [only]) {
      const source = scripts[name].source.replaceAll(pattern, () => to);
      if (source === scripts[name].source) continue;
      scripts[name] = createScript(name, source);
      isFound = true;
    }
    if (!isFound) throw new Error(`${only ?? 'the scripts'}: not found: ${String(from)}`);
  }
  return scripts;
}
