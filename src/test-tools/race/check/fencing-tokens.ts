/** Hides fencing tokens, which depend on how many locks were granted before, and the marks in which fences keep them. */
import type { RowChange } from '../database/row-changes.ts';
import type { KeySnapshot } from '../redis/final-data.ts';
import type { GrantedLocks } from '../runtime/granted-locks.ts';
import { subtract } from '../runtime/multiset.ts';
import { mapOutcomeValues, type Outcome } from './outcome.ts';

const TOKEN = '<token>';
const isMark = (text: string | undefined): boolean => text === TOKEN || text === `"${TOKEN}"`;

export function maskFencingTokens(outcome: Outcome, { tokens, fenceKeys }: GrantedLocks): Outcome {
  if (tokens.size === 0) return outcome;
  const masked = mapOutcomeValues(outcome, (text) =>
    text.replace(/\d{12,}/g, (number) => (tokens.has(number) ? TOKEN : number)),
  );
  const data = [...masked.data].filter(([name]) => !fenceKeys.has(name.slice(name.indexOf(' ') + 1)));
  return { ...masked, data: new Map(data), rowChanges: removeRowMarks(masked.rowChanges) };
}

/** Removes the keys and hash fields that contain only a token. They may be the marks of the application's own fence. */
export function removePossibleMarks(outcome: Outcome): Outcome {
  const data = [...outcome.data].flatMap(([name, value]) => {
    const rest = removeKeyMarks(value);
    return rest === undefined ? [] : [[name, rest] as const];
  });
  return { ...outcome, data: new Map(data) };
}

/** Returns undefined if the key contains nothing else. */
function removeKeyMarks(value: KeySnapshot): KeySnapshot | undefined {
  if (!value.text?.includes(TOKEN)) return value;
  if (value.type !== 'hash') return isMark(value.text) ? undefined : value;
  const members = value.members?.filter((field) => !isMark(field.split(': ').at(-1))) ?? [];
  return members.length === 0 ? undefined : { ...value, members, text: `{${members.join(', ')}}` };
}

function removeRowMarks(changes: readonly RowChange[]): readonly RowChange[] {
  const holdsMarks = (table: string, column: string) =>
    changes.some((row) => row.table === table && isMark(row.values[column]));
  const rows = changes.map((row) => ({
    ...row,
    values: Object.fromEntries(Object.entries(row.values).filter(([name]) => !holdsMarks(row.table, name))),
  }));
  // A row in which only the mark has changed is now both added and removed.
  const opposites = rows.map((row) => ({ ...row, countDelta: -row.countDelta as 1 | -1 }));
  return subtract(rows, opposites, (row) => JSON.stringify(row));
}
