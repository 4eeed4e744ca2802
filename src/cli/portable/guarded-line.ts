/**
 * Finds the feature tests that guard a command call: the members of the `redis` table whose existence the script checks
 * first. On a server that lacks those members, the script never reaches the call.
 */
import { FeatureGuards } from '../../script-tools/lint/portable/guard.ts';
import { parseChunk } from '../../script-tools/lint/syntax/parser.ts';
import { ParseError, readTokens } from '../../script-tools/lint/syntax/token-list.ts';
import { findCommandColumns } from './command-location.ts';

export type GuardLookup = (line: number, command: string) => readonly string[];

export function createGuardLookup(source: string): GuardLookup {
  const guards = findFeatureGuards(source);
  if (guards === undefined) return () => [];
  const lines = source.split('\n');
  const starts: number[] = [];
  let start = 0;
  for (const { length } of lines) {
    starts.push(start);
    start += length + 1;
  }
  return (line, command) => {
    const text = lines[line - 1] ?? '';
    const [column = text.search(/\S/) + 1] = findCommandColumns(text, command);
    return guards.requiredMembersAt((starts[line - 1] ?? 0) + column - 1);
  };
}

/**
 * Finds the script's feature tests. Returns undefined if the source isn't valid Lua, such as the placeholder for a
 * script that is only known by its SHA1.
 */
function findFeatureGuards(source: string): FeatureGuards | undefined {
  try {
    return new FeatureGuards(parseChunk(readTokens(source).tokens).block);
  } catch (error) {
    if (error instanceof ParseError) return undefined;
    throw error;
  }
}
