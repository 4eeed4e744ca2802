/**
 * Keeps account of what hasn't been measured, so that a script is only called flat if that has been shown. Everything that
 * a script's work could depend on opens a gap, and only a replay on larger data closes it.
 */

export type Gap =
  | { readonly kind: 'no-time' }
  /** The tests ran this line, but no replay did. */
  | { readonly kind: 'not-replayed'; readonly line: number }
  | { readonly kind: 'no-model'; readonly command: string; readonly line: number }
  | { readonly kind: 'too-many-inputs' }
  /** The script failed or didn't end with a larger input. `isInvented` means that the tests gave it no members to copy. */
  | { readonly kind: 'not-enlarged'; readonly data: string; readonly isInvented: boolean }
  | { readonly kind: 'other-path'; readonly data: string; readonly command: string; readonly line: number }
  /** The key was missing, and no command showed its type. */
  | { readonly kind: 'missing-key'; readonly data: string }
  | { readonly kind: 'empty-range'; readonly command: string; readonly line: number }
  | { readonly kind: 'short-loop'; readonly line: number }
  /** A search in a growing loop never had to pass many members, or never ran. */
  | { readonly kind: 'short-search' | 'unreached-search'; readonly search: string; readonly line: number };

/** Whether a script that was measured as linear may be quadratic. */
export const isSearchGap = (gap: Gap): boolean => 'search' in gap;

/** The more fundamental causes come first, because they also explain the later gaps. */
const KINDS: readonly Gap['kind'][] = [
  'no-time',
  'no-model',
  'not-replayed',
  'too-many-inputs',
  'not-enlarged',
  'other-path',
  'empty-range',
  'short-loop',
  'missing-key',
];

/** The gaps of one script. */
export class GapLedger {
  readonly #opened = new Map<unknown, Gap>();
  readonly #closed = new Set<unknown>();

  /** Opens a gap, unless evidence with this ID has been or will be found. */
  open(id: unknown, gap: Gap): void {
    if (!this.#opened.has(id)) this.#opened.set(id, gap);
  }

  close(id: unknown): void {
    this.#closed.add(id);
  }

  /** @param more gaps to treat as opened, for this result only */
  listOpenGaps(more: readonly (readonly [id: unknown, gap: Gap])[]): readonly Gap[] {
    return [...new Map([...this.#opened, ...more])]
      .flatMap(([id, gap]) => (this.#closed.has(id) ? [] : gap))
      .sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  }
}

/** Says what wasn't measured, and what to do. */
export function describeGap(gap: Gap, placeOf: (line: number) => string): string {
  switch (gap.kind) {
    case 'no-time':
      return 'Time ran out before it was measured completely. Raise --seconds.';
    case 'not-replayed':
      return `Your tests reach ${placeOf(gap.line)}, but no replay did. Add a test that reaches it with a few members, and without a crash.`;
    case 'no-model':
      return `tidelock doesn't know what ${gap.command} costs, at ${placeOf(gap.line)}. Time it on a real server.`;
    case 'too-many-inputs':
      return 'A call uses too many keys to enlarge them all. Add a test with a smaller call.';
    case 'not-enlarged':
      return gap.isInvented
        ? `${gap.data} is empty in your tests, and the script fails on made-up members. Add a test in which it has some.`
        : `It fails or doesn't end when tidelock enlarges ${gap.data}. Profile it on real data, with --data.`;
    case 'other-path':
      return `It no longer runs ${gap.command} at ${placeOf(gap.line)} when tidelock enlarges ${gap.data}. If it can in production, profile it on real data, with --data.`;
    case 'missing-key':
      return `${gap.data} is missing in your tests, and may be a large collection in production. Add a test in which it exists.`;
    case 'empty-range':
      return `No added member was in the range of ${gap.command} at ${placeOf(gap.line)}. Add a test with a member in that range.`;
    case 'short-search':
      return `${gap.search} at ${placeOf(gap.line)} is in a loop that grows, and is quadratic if it has to pass many members. It didn't in any replay. Add a test in which it finds one member behind another that stays in the list.`;
    case 'unreached-search':
      return `No test reaches ${gap.search} at ${placeOf(gap.line)}, which is in a loop that grows, and may be quadratic. Add a test that does.`;
    case 'short-loop':
      return `Larger data didn't make the loop at ${placeOf(gap.line)} run longer. It may depend on a stored number, an argument or the time, or on members that your tests lack. Check what limits it, or add a test in which it repeats.`;
  }
}
