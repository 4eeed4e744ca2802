/** Chooses the names under which a generated module exports its scripts. Every name that a release gave is kept. */
import { type Spelling, toCamelCase, toLegacyCamelCase } from '../../typed-script/signature/camel-case.ts';

/** A script that still needs a function name. */
export interface Unnamed {
  readonly file: string;
  /** The name of the script's file or constant, without an extension or a key count. */
  readonly stem: string;
}

export function functionName(stem: string, spell: Spelling): string {
  const name = spell(stem);
  return name === 'defineScript' ? 'defineScript_' : name;
}

/**
 * Returns a function that gives each of these scripts its name, and its name in tidelock 0.1 as an alias.
 * @throws Error if two scripts would get the same name
 */
export function functionNames(
  scripts: readonly Unnamed[],
): (script: Unnamed) => { readonly name: string; readonly alias: string | undefined } {
  const preferred = scripts.map(({ stem }) => functionName(stem, toCamelCase));
  // 0.1 told `DROP_LOCK` from `drop-lock.lua`, so its spelling resolves such a clash.
  const nameOf = (stem: string): string => {
    const name = functionName(stem, toCamelCase);
    return preferred.indexOf(name) === preferred.lastIndexOf(name)
      ? name
      : functionName(stem, toLegacyCamelCase);
  };
  const owners = new Map<string, string>();
  for (const { file, stem } of scripts) {
    const name = nameOf(stem);
    const other = owners.get(name);
    if (other !== undefined)
      throw new Error(`${other} and ${file} would both be called ${name}: rename one, or write two modules`);
    owners.set(name, file);
  }
  for (const { file, stem } of scripts) {
    const alias = functionName(stem, toLegacyCamelCase);
    if (!owners.has(alias)) owners.set(alias, file);
  }
  return ({ file, stem }) => {
    const name = nameOf(stem);
    const alias = functionName(stem, toLegacyCamelCase);
    return { name, alias: alias !== name && owners.get(alias) === file ? alias : undefined };
  };
}
