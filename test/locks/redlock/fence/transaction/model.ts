/**
 * An exhaustive model of the transaction fence, and of weaker designs.
 *
 * Three holders each acquire, enter, read, check, and then commit or roll back. Every statement and every Redis call is one step,
 * in any order. A lock is lost whenever the next holder on the same Redis acquires it, and local clocks never help.
 *
 * The bounds are one name, one nested section and one resent statement. Reads see the latest commit, so old snapshots aren't covered.
 */

export interface Design {
  /** The source of a row's entry: a unique value from the database or the client, the lock's value, or its token. */
  readonly entry: 'database' | 'client' | 'lock' | 'token';
  /** Whether a holder that enters again keeps its entry. */
  readonly keepsEntry: boolean;
  /** Whether a nested section is rejected unless it finds the outer one's entry. */
  readonly nestsInSameEntry: boolean;
  /** The tokens that may replace a stored one. */
  readonly admits: 'larger' | 'larger or equal' | 'any';
  /** The marks that a holder may replace once Redis has confirmed its lock. */
  readonly replaces: 'seen or smaller' | 'seen' | 'any' | 'none';
  readonly asksRedis: boolean;
  readonly check: 'equal' | 'equal or missing' | 'upsert';
  readonly locksRow: boolean;
}

export interface Scenario {
  /** The Redis server of each holder. Two servers don't know of each other. */
  readonly servers: readonly number[];
  readonly tokens: readonly number[];
  readonly hasForeignMark?: boolean;
  readonly prunes?: boolean;
  readonly nests?: boolean;
  readonly resends?: boolean;
}

/**
 * A history is unsafe if a holder commits although another has committed since its read, or since that of its outer section.
 * Rejecting the current holder only counts with one Redis, distinct tokens and no pruning.
 */
export type Verdict = 'correct' | 'rejects the holder' | 'unsafe';

/** Entries are positive numbers. */
const NONE = 0;
const MISSING_ROW = -1;
const NOBODY = -1;

type Read = 'none' | 'fresh' | 'outdated';

interface Holder {
  next: 'acquire' | 'upsert' | 'select' | 'confirm' | 'read' | 'check' | 'finish' | 'nothing';
  entry: number;
  /** The other entry that the holder has found, and may replace. */
  seen: number;
  read: Read;
  outerEntry: number;
  outerRead: Read;
}

interface Upsert {
  readonly holder: number;
  readonly seen: number;
  readonly entry: number;
}

interface State {
  row: { readonly holder: number; readonly token: number; readonly entry: number } | undefined;
  rowLockedBy: number;
  resent: Upsert | undefined;
  mayNest: boolean;
  mayResend: boolean;
  readonly holders: Holder[];
}

/** Changes a copy of the state. */
type Move = (state: State) => unknown;

const IDLE: Holder = {
  next: 'acquire',
  entry: NONE,
  seen: NONE,
  read: 'none',
  outerEntry: NONE,
  outerRead: 'none',
};

export class FenceModel {
  readonly #design: Design;
  readonly #scenario: Scenario;
  #verdict: Verdict = 'correct';

  constructor(design: Design, scenario: Scenario) {
    this.#design = design;
    this.#scenario = scenario;
  }

  /** Visits every reachable state, and returns the worst verdict. */
  search(): Verdict {
    const { hasForeignMark, nests = false, resends = false, servers } = this.#scenario;
    const row = hasForeignMark ? { holder: NOBODY, token: 9, entry: 9 } : undefined;
    const stack: State[] = [
      {
        row,
        rowLockedBy: NOBODY,
        resent: undefined,
        mayNest: nests,
        mayResend: resends,
        holders: servers.map(() => IDLE),
      },
    ];
    const visited = new Set<string>();
    for (let state = stack.pop(); state !== undefined && this.#verdict !== 'unsafe'; state = stack.pop()) {
      for (const move of this.#listMoves(state)) {
        const next = { ...state, holders: state.holders.map((holder) => ({ ...holder })) };
        move(next);
        const key = toKey(next);
        if (!visited.has(key)) stack.push(next);
        visited.add(key);
      }
    }
    return this.#verdict;
  }

  #listMoves(state: State): Move[] {
    const moves = state.holders.flatMap((_, id) => this.#listHolderMoves(state, id));
    if (state.rowLockedBy !== NOBODY) return moves;
    const { resent } = state;
    if (this.#scenario.prunes) moves.push((next) => (next.row = undefined));
    if (resent !== undefined)
      moves.push((next) => {
        this.#upsert(next, { ...resent, entry: resent.entry || this.#createEntry(state, resent.holder) });
        next.resent = undefined;
      });
    return moves;
  }

  #listHolderMoves(state: State, id: number): Move[] {
    const { servers } = this.#scenario;
    const isRowFree = state.rowLockedBy === NOBODY;
    const update =
      (changes: Partial<Holder>): Move =>
      (next) =>
        Object.assign(next.holders[id]!, changes);
    const only = (isPossible: boolean, move: Move) => (isPossible ? [move] : []);
    const reject: Move = (next) => this.#reject(next, id);
    const { next: step, seen, outerEntry } = state.holders[id]!;
    switch (step) {
      case 'acquire':
        return only(
          servers[id - 1] !== servers[id] || state.holders[id - 1]?.next !== 'acquire',
          update({ next: 'upsert' }),
        );
      case 'upsert':
        return [
          ...only(isRowFree, (next) => this.#enter(next, id, false)),
          ...only(isRowFree && state.mayResend, (next) => this.#enter(next, id, true)),
        ];
      case 'select':
        if (state.row?.holder === id) {
          const { entry } = state.row;
          const isRefused = this.#design.nestsInSameEntry && outerEntry !== NONE && entry !== outerEntry;
          return [isRefused ? reject : update({ next: 'read', entry, seen: NONE })];
        }
        if (this.#design.replaces === 'none' || seen !== NONE) return [reject];
        return [update({ next: 'confirm', seen: state.row?.entry ?? MISSING_ROW })];
      case 'confirm':
        return [this.#holdsLock(state, id) || !this.#design.asksRedis ? update({ next: 'upsert' }) : reject];
      case 'read':
        return [update({ next: 'check', read: 'fresh' })];
      case 'check':
        return [
          ...only(state.mayNest, (next) => startNestedSection(next, id)),
          ...only(isRowFree, (next) => this.#check(next, id)),
        ];
      case 'finish':
        return [(next) => endSection(next, id), (next) => this.#commit(next, id)];
      case 'nothing':
        return [];
    }
  }

  #holdsLock({ holders }: State, id: number): boolean {
    const { servers } = this.#scenario;
    return servers[id + 1] !== servers[id] || holders[id + 1]?.next === 'acquire';
  }

  #enter(state: State, id: number, isResent: boolean): void {
    const holder = state.holders[id]!;
    const upsert = { holder: id, seen: holder.seen, entry: this.#createEntry(state, id) };
    if (isResent) {
      state.mayResend = false;
      state.resent = this.#design.entry === 'database' ? { ...upsert, entry: NONE } : upsert;
    }
    this.#upsert(state, upsert);
    holder.next = 'select';
  }

  #upsert(state: State, { holder, seen, entry }: Upsert): void {
    const { keepsEntry, admits, replaces } = this.#design;
    const { row } = state;
    const token = this.#scenario.tokens[holder]!;
    if (row?.holder === holder && keepsEntry) return;
    const isAdmitted =
      row === undefined ||
      row.holder === holder ||
      row.token < token ||
      admits === 'any' ||
      (admits === 'larger or equal' && row.token === token);
    const wins =
      seen === NONE
        ? isAdmitted
        : replaces === 'any' || row?.entry === seen || (isAdmitted && replaces !== 'seen');
    if (wins) state.row = { holder, token, entry };
  }

  /** A unique value is one that nothing refers to. Taking the smallest keeps the state space finite. */
  #createEntry({ row, resent, holders }: State, id: number): number {
    if (this.#design.entry === 'token') return this.#scenario.tokens[id]!;
    let entry = 10 + id;
    if (this.#design.entry === 'lock') return entry;
    const used = [
      row?.entry,
      resent?.entry,
      resent?.seen,
      ...holders.flatMap((each) => [each.entry, each.outerEntry, each.seen]),
    ];
    while (used.includes(entry)) entry += 10;
    return entry;
  }

  #check(state: State, id: number): void {
    const { check, locksRow } = this.#design;
    const holder = state.holders[id]!;
    if (check === 'upsert') this.#upsert(state, { holder: id, seen: NONE, entry: holder.entry });
    if (state.row === undefined ? check === 'equal or missing' : state.row.entry === holder.entry) {
      if (locksRow) state.rowLockedBy = id;
      holder.next = 'finish';
    } else this.#reject(state, id);
  }

  #reject(state: State, id: number): void {
    const { prunes, servers, tokens } = this.#scenario;
    const isAvoidable = !prunes && new Set(servers).size === 1 && new Set(tokens).size === tokens.length;
    if (isAvoidable && this.#holdsLock(state, id) && this.#verdict === 'correct')
      this.#verdict = 'rejects the holder';
    endSection(state, id);
  }

  #commit(state: State, id: number): void {
    const { read, outerRead } = state.holders[id]!;
    if (read === 'outdated' || outerRead === 'outdated') this.#verdict = 'unsafe';
    for (const other of state.holders.toSpliced(id, 1)) {
      if (other.read === 'fresh') other.read = 'outdated';
      if (other.outerRead === 'fresh') other.outerRead = 'outdated';
    }
    endSection(state, id);
  }
}

function startNestedSection(state: State, id: number): void {
  const { entry, read } = state.holders[id]!;
  state.mayNest = false;
  state.holders[id] = { ...IDLE, next: 'upsert', outerEntry: entry, outerRead: read };
}

/** The outer section goes on even if the nested one has failed. */
function endSection(state: State, id: number): void {
  const { outerEntry, outerRead } = state.holders[id]!;
  if (state.rowLockedBy === id) state.rowLockedBy = NOBODY;
  state.holders[id] = {
    ...IDLE,
    next: outerEntry === NONE ? 'nothing' : 'check',
    entry: outerEntry,
    read: outerRead,
  };
}

function toKey({ row, rowLockedBy, resent, mayNest, mayResend, holders }: State): string {
  return [
    row?.holder,
    row?.entry,
    rowLockedBy,
    mayNest,
    mayResend,
    Object.values(resent ?? {}),
    holders.map(Object.values),
  ].join(';');
}
