/** Finds and names the string in the project's source code that a script came from. */
import type { EmbeddedScript } from '../embedded/embedded-script.ts';
import type { Project } from '../project.ts';

/**
 * Finds the project's embedded scripts that match a script that ran. A script with interpolated values can match
 * several different ones, so exact matches take priority.
 */
export function findBestMatches(source: string, project: Project): readonly EmbeddedScript[] {
  const matches = project.findMatchingScripts(source);
  const exact = matches.filter(({ dynamicFragments }) => dynamicFragments.length === 0);
  return exact.length > 0 ? exact : matches;
}

/** Returns the file's path, plus the script's name or line if the file contains several scripts. */
export function formatScriptName(script: EmbeddedScript, { scripts }: Project): string {
  const { file, name } = script;
  const others = scripts.filter((other) => other !== script && other.file === file);
  if (others.length === 0) return file;
  return name === '' || others.some((other) => other.name === name)
    ? `${file}:${firstLineNumberOf(script)}`
    : `${file}:${name}`;
}

export const firstLineNumberOf = ({ file, origins }: EmbeddedScript): number =>
  origins.find((origin) => origin.file === file)?.line ?? 1;
