/** Draws the requests of schedule.lua, and translates the specification's jobs to Redis keys. */
import { scheduleRequest } from '../../../../src/locks/redlock/script/schedule.ts';
import type { Entry } from '../../model/machine/server.ts';
import * as spec from '../job.ts';
import type { Resource, State } from '../state.ts';
import type { Draw } from './draw.ts';
import type { DrawnRequest } from './request.ts';

const INDEX = 'lock:run:index';
const IDS = ['7:1:2:7:a-1@x', '7:2:2:8:b-1@y', '9:1:0:9:a-12@x'];
const PERIODS_MS = [60_000, 60_000, 4_000, 1_001];

const keysOf = (name: string) => [`lock:due:{${name}}`, `lock:run:{${name}}`] as const;

export function encodeJobs(resources: readonly Resource[]): readonly Entry[] {
  const members = resources
    .flatMap(({ name, job }) => (job?.inUseUntilMs === undefined ? [] : { name, score: job.inUseUntilMs }))
    .sort((a, b) => a.score - b.score)
    .flatMap(({ name, score }) => [String(score), name]);
  const index: Entry = { key: INDEX, type: 'zset', words: members, expiresAtMs: -1 };
  return [index, ...resources.flatMap(encodeJob)].filter(({ words }) => words.length > 0);
}

function encodeJob({ name, schedule, job }: Resource): readonly Entry[] {
  const [dueKey, runKey] = keysOf(name);
  const { id, outcome, ...times } = job?.attempt ?? ({} as Partial<spec.Attempt>);
  const fields = Object.entries({
    ...{ id, outcome, started: times.startedAtMs, ended: times.endedAtMs, of: times.dueAtMs },
    ...{ from: times.retryFromMs, until: times.retryUntilMs, period: job?.periodMs },
  }).flatMap(([field, value]) => (value === undefined ? [] : [[field, String(value)]]));
  const due = schedule === undefined ? [] : [String(schedule.dueAtMs)];
  return [
    { key: dueKey, type: 'string', words: due, expiresAtMs: schedule?.expiresAtMs ?? -1 },
    { key: runKey, type: 'hash', words: fields.sort().flat(), expiresAtMs: -1 },
  ];
}

export function drawJobRequest(draw: Draw, isPlain: boolean): DrawnRequest {
  const at = draw.indexes(1)[0]!;
  const { nowMs, resources } = draw.state;
  const { name, schedule, job } = resources[at]!;
  const [periodMs, dueAtMs] = [draw.pick(PERIODS_MS), schedule?.dueAtMs ?? nowMs];
  const id = draw.pick([...IDS, job?.attempt?.id ?? IDS[0]!]);
  const [due, run] = keysOf(name);
  const keys = { due: due!, run: run! };
  const create = (
    request: DrawnRequest['request'],
    apply: (...on: Parameters<typeof spec.forget>) => ReturnType<typeof spec.forget>,
  ): DrawnRequest => ({
    value: id,
    request,
    apply: (server) => apply(server, server.resources[at]!),
  });
  switch (
    draw.pick(['read', 'read', 'read', 'claim', 'claim', 'claim', 'end', 'end', 'index', 'prune', 'forget'])
  ) {
    case 'read': {
      const slacksMs = [periodMs, job?.periodMs ?? 0, (schedule?.expiresAtMs ?? dueAtMs) - dueAtMs];
      const edgesMs = slacksMs.map((ms) => Math.floor(nowMs - dueAtMs + ms / 4));
      const [askedMs, waitedMs] = [draw.chance(0.15) ? 0 : periodMs, Math.max(0, draw.near([0, ...edgesMs]))];
      return create(scheduleRequest(keys, 'read', { period_ms: askedMs, waited_ms: waitedMs }), (...on) =>
        spec.read(...on, askedMs, waitedMs),
      );
    }
    case 'claim': {
      const version = spec.versionOf(resources[at]!);
      const stale = [`0  `, version.replace(/\w*$/, 'running'), version.replace(/^\d+/, '5')];
      const claim = {
        ...{ id, periodMs, seen: draw.chance(0.7) ? version : draw.pick(stale) },
        dueAtMs: Math.max(0, draw.near([-1, dueAtMs, nowMs - periodMs, nowMs + 6_000, nowMs + 45_000])),
        retryUntilMs: draw.near([nowMs, nowMs + periodMs]),
      };
      const args = {
        seen: claim.seen,
        id,
        period_ms: periodMs,
        due_ms: claim.dueAtMs,
        until_ms: claim.retryUntilMs,
      };
      return create(scheduleRequest(keys, 'claim', args), (...on) => spec.claim(...on, claim));
    }
    case 'end': {
      const ending = { id, outcome: draw.pick(['succeeded', 'failed']), pauseMs: draw.pick([1, 10_000]) };
      const request = scheduleRequest(draw.pick([keys, { run: keys.run }]), 'end', {
        ...ending,
        pause_ms: ending.pauseMs,
      });
      return create(request, (...on) => spec.end(...on, ending));
    }
    case 'index': {
      const keepMs = draw.pick([1, 7, 400, 150_000]);
      return create(scheduleRequest({ run: INDEX }, 'index', { name, keep_ms: keepMs }), (...on) =>
        spec.index(...on, keepMs),
      );
    }
    case 'prune': {
      const drawNames = () => resources.filter(() => draw.chance(0.4)).map((each) => each.name);
      const [forgotten, kept] = [drawNames(), drawNames()];
      const args = { forgotten: forgotten.join(' '), kept: kept.join(' ') };
      return create(scheduleRequest({ run: INDEX }, 'prune', args), (server) =>
        spec.prune(server, forgotten, kept),
      );
    }
    default:
      return create(
        scheduleRequest({ ...keys, lock: isPlain ? name : `lock:{${name}}` }, 'forget', {}),
        spec.forget,
      );
  }
}

/** Returns the state after a client of 0.16 has run a job. It sets a TTL, and records no attempt. */
export function advanceAsLastRelease(draw: Draw): State {
  const state = structuredClone(draw.state);
  const periodMs = draw.pick(PERIODS_MS);
  const dueAtMs = state.nowMs + draw.pick([0, 500, periodMs]);
  state.resources[draw.indexes(1)[0]!]!.schedule = { dueAtMs, expiresAtMs: dueAtMs + periodMs };
  return state;
}
