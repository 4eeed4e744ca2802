/**
 * Finds code behind a feature check such as `if redis.set_repl then`, which only some servers reach. Also finds the
 * `redis.pcall` calls whose errors the script returns to the client.
 */
import type { Block, Call, Expression, Statement } from '../syntax/tree.ts';
import { walk } from '../syntax/walk.ts';

/** A range of code that only runs if `redis` has this member. */
interface GuardedRange {
  readonly requiredMember: string;
  readonly start: number;
  readonly end: number;
}

/**
 * The result of analysing a condition. `membersIfTrue` lists the members of `redis` that must exist if the condition is true,
 * and `membersIfFalse` lists those that must exist if it is false.
 */
interface FeatureChecks {
  readonly membersIfTrue: readonly string[];
  readonly membersIfFalse: readonly string[];
}

export class FeatureGuards {
  readonly #guardedRanges: GuardedRange[] = [];
  readonly #returnedCallOffsets: ReadonlySet<number>;

  constructor(block: Block) {
    const returned = findReturnedCalls(block);
    walk(block, (node) => {
      if ('statements' in node) this.#guardAfterEarlyReturns((node as unknown as Block).statements);
      if (node.kind === 'if')
        for (const { condition, block } of node.clauses)
          this.#addGuardedRange(featureChecksIn(condition).membersIfTrue, block);
      // A `return` inside a function doesn't count, because the caller may still check the value.
      if (node.kind === 'function') for (const place of findReturnedCalls(node.body)) returned.delete(place);
    });
    this.#returnedCallOffsets = returned;
  }

  /** Returns the members of `redis` that must exist for the script to reach this offset. */
  requiredMembersAt(place: number): readonly string[] {
    return this.#guardedRanges
      .filter(({ start, end }) => start <= place && place <= end)
      .map(({ requiredMember }) => requiredMember);
  }

  /**
   * Whether the script directly returns the result of a call, be it a reply or an error. `place` identifies the call by
   * the offset of its command name.
   */
  isCallResultReturned(place: number): boolean {
    return this.#returnedCallOffsets.has(place);
  }

  /** Handles early returns: `if not redis.set_repl then return end` guards the statements after it. */
  #guardAfterEarlyReturns(statements: readonly Statement[]): void {
    for (const [i, statement] of statements.entries()) {
      const clause = statement.kind === 'if' ? statement.clauses[0] : undefined;
      if (clause?.block.statements.at(-1)?.kind === 'return')
        this.#addGuardedRange(featureChecksIn(clause.condition).membersIfFalse, statements.slice(i + 1));
    }
  }

  #addGuardedRange(members: readonly string[], part: unknown): void {
    if (members.length === 0) return;
    const places: number[] = [];
    walk(part, (node) => {
      if ('at' in node) places.push(node.at);
    });
    const [start, end] = [Math.min(...places), Math.max(...places)];
    for (const requiredMember of members) this.#guardedRanges.push({ requiredMember, start, end });
  }
}

/** Finds the calls whose result is returned directly, and collects the offset of each one's first argument. */
function findReturnedCalls(part: unknown): Set<number> {
  const places = new Set<number>();
  walk(part, (node) => {
    if (node.kind !== 'return') return;
    for (const value of node.values)
      if (value.kind === 'call' && value.args[0] !== undefined) places.add(value.args[0].at);
  });
  return places;
}

function featureChecksIn(condition: Expression): FeatureChecks {
  if (condition.kind === 'group') return featureChecksIn(condition.inner);
  if (condition.kind === 'unary' && condition.operator === 'not') {
    const { membersIfTrue, membersIfFalse } = featureChecksIn(condition.operand);
    return { membersIfTrue: membersIfFalse, membersIfFalse: membersIfTrue };
  }
  if (condition.kind === 'binary' && (condition.operator === 'and' || condition.operator === 'or')) {
    const [left, right] = [featureChecksIn(condition.left), featureChecksIn(condition.right)];
    return condition.operator === 'and'
      ? { membersIfTrue: [...left.membersIfTrue, ...right.membersIfTrue], membersIfFalse: [] }
      : { membersIfTrue: [], membersIfFalse: [...left.membersIfFalse, ...right.membersIfFalse] };
  }
  return { membersIfTrue: redisMembersIn(condition), membersIfFalse: [] };
}

/**
 * Returns the members of `redis` that a condition mentions without calling them, as in `redis.set_repl` or
 * `pcall(redis.set_repl, 0)`.
 */
function redisMembersIn(condition: Expression): readonly string[] {
  const found: string[] = [];
  walk(condition, (node, around) => {
    const isCalled = (around as Call | undefined)?.callee === node;
    if (node.kind === 'index' && !isCalled && node.object.kind === 'name' && node.key.kind === 'string')
      if (/^(?:redis|server)$/.test(node.object.name)) found.push(node.key.value);
  });
  return found;
}
