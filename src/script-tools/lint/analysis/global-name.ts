/** Resolves global variables and library members against the sandbox. */

import type { LuaTable } from '../../../vm/index.ts';
import { reportUnknownFunction } from '../rule/unknown-function.ts';
import { reportUnknownGlobal } from '../rule/unknown-global.ts';
import { memberOf } from '../sandbox/globals.ts';
import { PLACEHOLDER_NAME } from '../syntax/placeholder.ts';
import type { Expression } from '../syntax/tree.ts';
import type { AnalysisSettings } from '../value/frame.ts';
import {
  type ArgumentUsage,
  ofType,
  SOURCE,
  type TableFacts,
  TYPE,
  UNKNOWN,
  type Value,
} from '../value/value.ts';

type LibraryFacts = Extract<TableFacts, { kind: 'library' }>;

export class GlobalNames {
  readonly #settings: AnalysisSettings;
  readonly keysUsage = createUsage('keys', 'KEYS');
  readonly argvUsage = createUsage('args', 'ARGV');
  /** The expressions that read a library member that doesn't exist, with the member's name. */
  readonly missingMemberReads = new Map<Expression, string>();

  constructor(settings: AnalysisSettings) {
    this.#settings = settings;
  }

  get stringLibrary(): LibraryFacts {
    return memberOf(this.#settings.globals, 'string', '')?.table as LibraryFacts;
  }

  resolve(name: string, written: Expression, globals: LuaTable): Value {
    const { declaredGlobals, assignedGlobals, isLibrary, target } = this.#settings;
    if (declaredGlobals.has(name) || name.includes(PLACEHOLDER_NAME)) return UNKNOWN;
    if (!isLibrary && name === 'KEYS') return argumentTableValue(this.keysUsage);
    if (!isLibrary && name === 'ARGV') return argumentTableValue(this.argvUsage);
    if (name === 'os' && target?.hasClock === true) return UNKNOWN;
    const known = memberOf(
      globals,
      name === 'server' && target?.hasServerTable !== false ? 'redis' : name,
      '',
    );
    if (known !== undefined) return known;
    if (!assignedGlobals.has(name)) reportUnknownGlobal({ name, written }, globals, this.#settings);
    return UNKNOWN;
  }

  /**
   * Looks up a member of a library table, such as `string.format`. If the member doesn't exist, it is either reported
   * here as unknown, or returned as a nil value that remembers the member's name.
   */
  findMember({ name: owner, members }: LibraryFacts, name: string, written: Expression): Value {
    if (owner === '_G') return this.resolve(name, written, members);
    const known = memberOf(members, name, owner);
    if (known?.types === TYPE.nil && written.kind === 'index')
      this.missingMemberReads.set(written, `${owner}.${name}`);
    if (known !== undefined) return known;
    reportUnknownFunction(`${owner}.${name}`, written, this.#settings);
    return UNKNOWN;
  }
}

/** Creates an empty usage record for KEYS or ARGV. */
export function createUsage(source: ArgumentUsage['source'], name: string): ArgumentUsage {
  return { source, name, firstUseOffsetByIndex: new Map(), isUsedDynamically: false };
}

export function argumentTableValue(usage: ArgumentUsage): Value {
  return ofType(TYPE.table, { table: { kind: 'arguments', usage }, sourceBits: SOURCE[usage.source] });
}
