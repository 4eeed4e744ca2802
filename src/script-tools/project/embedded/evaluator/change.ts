/** A possible change to a value, and its effect on what the evaluator knows. */
import type { TokenPosition } from '../source/declaration.ts';
import type { FilePlace } from '../source/file-position.ts';
import type { SourceModule } from '../source/source-file.ts';
import { offsetOf, type Path } from './access.ts';
import type { Call } from './callee.ts';
import type { Evaluator, Value } from './value.ts';

export interface Change {
  /** A `write` replaces the value at `path`. An `escape` hands it to other code, and a `call` runs an array mutator on it. */
  readonly kind: 'write' | 'escape' | 'call';
  readonly path: Path;
  /** The place of a possible change, after which the declared value is still the best guess. A certain change has none. */
  readonly place?: FilePlace;
  /** The place of a change under a computed key. It certainly changes the object, but only possibly a given property. */
  readonly computedKeyPlace?: FilePlace;
  /** The call that receives an escaping value as an argument. */
  readonly call?: Call | undefined;
}

export const REPLACED: readonly Change[] = [{ kind: 'write', path: [] }];

/** Doubts the parts of a value that the changes can reach. */
export function applyChanges(value: Value, changes: readonly Change[], evaluator: Evaluator): Value {
  const isObject = value.kind === 'members' || value.kind === 'list';
  const cause = pickWorstChange(
    changes.filter(({ kind, path }) => {
      if (kind === 'write') return path.length === 0 || value.kind === 'list';
      if (path.length > 0) return false;
      return kind === 'call' ? value.kind === 'list' : isObject && value.immutability === undefined;
    }),
  );
  const checked = cause === undefined ? value : evaluator.doubt(value, cause.place);
  if (checked.kind !== 'members' || changes.length === 0) return checked;
  const possible = changes.filter(({ kind }) => kind !== 'escape' || checked.immutability !== 'deep');
  return {
    ...checked,
    getMember: (name) => applyChanges(checked.getMember(name), narrowToProperty(possible, name), evaluator),
  };
}

/** Prefers a certain change to a possible one. */
export const pickWorstChange = (changes: readonly Change[]): Change | undefined =>
  changes.find(({ place }) => place === undefined) ?? changes[0];

/** Returns the changes of an object that concern one of its properties. */
export function narrowChanges(changes: readonly Change[], name: string): readonly Change[] {
  return changes
    .filter(({ kind, path }) => (path[0] ?? name) === name && (kind !== 'call' || path.length > 0))
    .map((change) => ({
      ...change,
      path: change.path.slice(1),
      call: change.path.length > 0 ? change.call : undefined,
    }));
}

/** Like `narrowChanges`, but a change under a computed key becomes a possible one, because it may mean another property. */
export function narrowToProperty(changes: readonly Change[], name: string): readonly Change[] {
  const weakened = changes.map((change) => {
    const { path, computedKeyPlace: place } = change;
    return place !== undefined && path.length > 0 && path[0] === undefined ? { place, ...change } : change;
  });
  return narrowChanges(weakened, name);
}

export function mutationAt({ file }: SourceModule, use: TokenPosition, change: Change): Change {
  return change.path.includes(undefined)
    ? { ...change, computedKeyPlace: file.positionOf(offsetOf(use)) }
    : change;
}

export const prefixChanges = (path: Path, changes: readonly Change[]): readonly Change[] =>
  changes.map((change) => ({ ...change, path: [...path, ...change.path] }));

export function escapeAt({ file }: SourceModule, position: TokenPosition, path: Path): Change {
  return { kind: 'escape', path, place: file.positionOf(offsetOf(position)) };
}

/** Replacing a container's own properties or elements doesn't change the values that were put into it. */
export const reachesContents = ({ kind, path }: Change): boolean =>
  kind === 'escape' || path.length > (kind === 'write' ? 1 : 0);

export const isMutation = ({ kind }: Change): boolean => kind !== 'escape';

/** Turns a change that probably concerns another object into a possible one. */
export function weakenChange(module: SourceModule, use: TokenPosition, { kind, path }: Change): Change {
  return { ...escapeAt(module, use, path), kind };
}
