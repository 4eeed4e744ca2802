/** Records which code in this thread the guard applies to. All realms and all copies of the package share the record. */
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { findRegistration } from '../../intercept/base/registration.ts';
import type { Child } from './child-hook.ts';
import type { GuardRule } from './rule.ts';
import { allow, readPassthrough } from './rule.ts';

/** The code that a guard covers: a whole process, the code that is redirected, a test file with a module mock, or `explore`. */
export type ScopeKind = 'process' | 'redirected' | 'mock' | 'explore';

export interface Scope {
  readonly rule: GuardRule;
  /** The source of `TIDELOCK_PASSTHROUGH`. It is read on each use, because a setup file may set it. */
  readonly environment: NodeJS.ProcessEnv;
  /** Returns the path of `guard.cjs`, which child processes load. */
  findFile(): string;
  /** Returns the addresses of servers that tidelock may have started for the tests before the guard was loaded. */
  listOwnServers?(): readonly string[];
  /** @param argument an object that the calling code has created, which reveals its realm */
  covers(argument: unknown): boolean;
  /** Whether a child of the covered code is guarded in another way, or not at all. */
  skipsChild?(child: Child): boolean;
}

export const scopes = oncePerProcess('guard scopes', () => new Map<ScopeKind, Scope>());

export function findScope(argument: unknown): Scope | undefined {
  return [...scopes.values()].find((each) => each.covers(argument));
}

/** Returns a scope's rule, with every server that the user has named for the calling code. */
export function resolveRule({ rule }: Scope, argument: unknown): GuardRule {
  const named = [...scopes.values()].flatMap((each) => [
    ...readPassthrough(each.environment),
    ...(each.listOwnServers?.() ?? []),
  ]);
  return allow(rule, [...named, ...(findRegistration(argument)?.listPassthrough?.() ?? [])]);
}
