/** Reads and writes a job's due time and last attempt. It has no head, so a proxy stores them on the shard of their own key. */

import source from '../../../../lua/locks/schedule.lua';
import { type Answer, type AnswerParser, parseKeywords } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const SCHEDULE = {
  name: 'schedule',
  source,
  head: 'none',
  waitsForDisk: true,
  isUnbatched: true,
  keys: ['due', 'run', 'lock'],
  args: ['action'],
  argsByAction: {
    read: ['period_ms', 'waited_ms'],
    claim: ['seen', 'id', 'period_ms', 'due_ms', 'until_ms'],
    end: ['id', 'outcome', 'pause_ms'],
    index: ['name', 'keep_ms'],
    forget: [],
    prune: ['forgotten', 'kept'],
  },
} as const;

/** A deletion that is lost gets repeated, and waiting for the disk would block the connection for lock calls. */
const CLEANUP = { ...SCHEDULE, waitsForDisk: false } as const;

type Actions = typeof SCHEDULE.argsByAction;
/** Only `end` may leave out the due time, and only `forget` has the lock. `index` and `prune` pass the index as `run`. */
type Keys = { readonly due?: string; readonly run: string; readonly lock?: string };

export interface ScheduleReading {
  readonly kind: 'read';
  readonly nowMs: number;
  /** 0 if the job has no schedule. */
  readonly dueAtMs: number;
  /** The due time that a new run would store, or 0 if the job isn't due. */
  readonly nextDueAtMs: number;
  /** Whether `attempt` was stored with this due time. It wasn't if the period has been shortened since, or in data of 0.16. */
  readonly isCurrent: boolean;
  /** The hash fields of the last attempt, if there is one. */
  readonly attempt: readonly string[];
}

const PARSERS = {
  read: parseReading,
  claim: parseKeywords('stored', 'changed'),
  end: parseKeywords('stored', 'changed'),
  index: parseUnused,
  forget: parseKeywords('forgotten', 'kept'),
  prune: parseUnused,
};
type Replies = { [Action in keyof Actions]: NonNullable<ReturnType<(typeof PARSERS)[Action]>> };

export function scheduleRequest<Action extends keyof Actions>(
  keys: Keys,
  action: Action,
  values: Readonly<Record<Actions[Action][number], string | number>>,
): Request<Replies[Action]> {
  const parsers: { [Each in keyof Actions]: AnswerParser<Replies[Each]> } = PARSERS;
  const args = [action, ...encodeArgs<Actions[Action][number]>(SCHEDULE.argsByAction[action], values)];
  return {
    script: action === 'forget' || action === 'prune' ? CLEANUP : SCHEDULE,
    keys: SCHEDULE.keys.flatMap((name) => keys[name] ?? []),
    args,
    parse: parsers[action],
  };
}

function parseUnused([kind, ...names]: Answer) {
  return kind === 'unused' ? ({ kind, names } as const) : undefined;
}

function parseReading([kind, ...words]: Answer): ScheduleReading | undefined {
  const times = words.slice(0, 4).map(Number);
  if (kind !== 'read' || times.filter(Number.isSafeInteger).length !== 4) return undefined;
  const [nowMs = 0, dueAtMs = 0, nextDueAtMs = 0, recordedDueAtMs] = times;
  return {
    kind,
    nowMs,
    dueAtMs,
    nextDueAtMs,
    isCurrent: recordedDueAtMs === dueAtMs,
    attempt: words.slice(4),
  };
}
