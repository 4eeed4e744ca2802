/** Histories are serialised as canonical JSON lines and parsed back. Invalid input is rejected with its line number. */
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../../src/test-tools/lab/check/check-run.ts';
import type { LabEvent } from '../../../../src/test-tools/lab/history/event.ts';
import {
  type History,
  hashHistory,
  readHistory,
  writeHistory,
} from '../../../../src/test-tools/lab/history/history.ts';
import { header } from '../../../support/lab/history.ts';
import { readProjectFile } from '../../../support/project-files.ts';

const call = { at: 0, client: 'a', op: 1 };
const hold = { at: 0, client: 'a', lock: 1 };
const link = { at: 0, client: 'a', instance: 'i1' };
const message = { ...link, message: 9, way: 'to', text: 'SET r v' } as const;
const key = { at: 0, instance: 'i1', key: 'r', owner: 'a/1' };
const finding = { at: 0, client: 'a', text: 'a timer of 50 ms' };

/** One event of every kind. */
const EVERY_EVENT: readonly LabEvent[] = [
  { ...call, kind: 'acquire', resource: 'r', ttlUs: 10, mode: 'exclusive', limit: 1 },
  { ...call, kind: 'granted', untilUs: 10, token: 1 },
  { ...call, kind: 'granted' },
  { ...call, kind: 'extend', lock: 1, ttlUs: 10 },
  { ...call, kind: 'release', lock: 1 },
  { ...call, kind: 'settled' },
  { ...call, kind: 'abort' },
  { ...call, kind: 'refused', error: 'held' },
  { ...call, kind: 'failed', error: 'no quorum' },
  { ...hold, kind: 'told', cause: 'deadline' },
  { ...hold, kind: 'asked', held: true },
  { ...hold, kind: 'enter' },
  { ...hold, kind: 'leave' },
  { ...hold, kind: 'write', resource: 'r', read: 0, value: 1, accepted: true, token: 1 },
  { at: 0, client: 'a', kind: 'pause' },
  { at: 0, client: 'a', kind: 'suspend' },
  { at: 0, client: 'a', kind: 'resume' },
  { at: 0, client: 'a', kind: 'kill' },
  { at: 0, client: 'a', kind: 'restart' },
  { at: 0, node: 'a', kind: 'clock-step', byUs: -5 },
  { at: 0, node: 'i1', kind: 'clock-rate', rate: 1.01 },
  { ...key, kind: 'key-granted', untilUs: 10 },
  { ...key, kind: 'key-extended' },
  { ...key, kind: 'key-released' },
  { ...key, kind: 'key-expired' },
  { ...key, kind: 'key-evicted' },
  { at: 0, instance: 'i1', kind: 'crash' },
  { at: 0, instance: 'i1', kind: 'slow', forUs: 5 },
  { at: 0, instance: 'i1', kind: 'back', memory: 'empty', lost: ['r'] },
  { at: 0, instance: 'i1', kind: 'flush', memory: 'empty', lost: [] },
  { at: 0, instance: 'i1', kind: 'failover', memory: 'stale', lost: [] },
  { ...link, kind: 'partition', way: 'both' },
  { ...link, kind: 'heal' },
  { ...link, kind: 'reset' },
  { ...link, kind: 'delay', byUs: 5 },
  { ...message, kind: 'sent' },
  { ...message, kind: 'delivered' },
  { ...message, kind: 'lost' },
  { ...finding, kind: 'leaked-timer' },
  { ...finding, kind: 'unhandled-rejection' },
  { ...finding, kind: 'real-time' },
  { ...finding, kind: 'busy-loop' },
  { ...finding, kind: 'threw' },
  { at: 0, kind: 'healed' },
  { at: 0, kind: 'end' },
];
const history: History = { header: header(), events: EVERY_EVENT };
const head = writeHistory({ header: header(), events: [] });

describe('serialising a history', () => {
  it('round-trips events of every kind', () => expect(readHistory(writeHistory(history))).toEqual(history));

  it('produces the same hash regardless of field order', () => {
    const turned = EVERY_EVENT.map((event) => Object.fromEntries(Object.entries(event).reverse()) as never);
    expect(hashHistory({ header: header(), events: turned })).toBe(hashHistory(history));
    expect(hashHistory({ ...history, events: EVERY_EVENT.slice(1) })).not.toBe(hashHistory(history));
  });

  it.each([
    ['nothing', '', 'line 1: a history must start with a header of kind "run" and version 1'],
    [
      'an unsupported version',
      '{"kind":"run","version":2}',
      'line 1: a history must start with a header of kind "run" and version 1',
    ],
    [
      'a header with invalid guarantees',
      head.replace(/"promises":\{.*?\}/, '"promises":1'),
      'line 1: promises must be',
    ],
    [
      'a header with an invalid assumption',
      head.replace('"amnesia":0', '"amnesia":-1'),
      'line 1: assumptions: amnesia must be',
    ],
    ['a line that is not JSON', `${head}{`, 'line 2: invalid JSON'],
    ['a blank line', `${head}\n{"at":1,"kind":"end"}\n`, 'line 2: invalid JSON'],
    ['null', `${head}null`, 'line 2: each line must be a JSON object'],
    ['an unknown kind', `${head}{"at":0,"kind":"toString"}`, 'line 2: unknown event kind "toString"'],
    ['an event without a time', `${head}{"kind":"pause"}`, 'line 2: at must be a non-negative integer'],
    ['a missing field', `${head}{"at":0,"kind":"pause"}`, 'line 2: client must be a string'],
    ['an unknown field', `${head}{"at":0,"kind":"end","x":1}`, 'line 2: unknown field "x"'],
    [
      'a field of the wrong type',
      `${head}{"at":0,"kind":"slow","instance":"i","forUs":0.5}`,
      'line 2: forUs must be',
    ],
    [
      'a value that is not one of the allowed ones',
      `${head}{"at":0,"kind":"told","client":"a","lock":1,"cause":"x"}`,
      'line 2: cause must be one of',
    ],
    [
      'a string that is too long',
      `${head}{"at":0,"kind":"pause","client":"${'x'.repeat(5000)}"}`,
      'line 2: client must be',
    ],
    [
      'events that go back in time',
      `${head}{"kind":"end","at":2}\n{"kind":"end","at":1}`,
      'line 3: at must not be earlier than in the previous event',
    ],
  ])('readHistory throws for %s', (_, text, message) => expect(() => readHistory(text)).toThrow(message));
});

it('a history that tidelock 0.16 wrote keeps its events, its hash and its verdict', () => {
  const history = readHistory(readProjectFile(new URL('stored-history.jsonl', import.meta.url)));
  expect(history.events).toHaveLength(22);
  expect(hashHistory(history)).toBe('06735dea7eba6440e0ea35fa7ec3733916b0445b2f49e95e4bfa795331d372d3');
  expect(checkHistory(history).status).toBe('kept');
});
