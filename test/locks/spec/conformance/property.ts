/**
 * The property that the scripts conform to their specification: a random sequence of requests from clients with
 * different options, of passing time, of eviction, and of restarts from older data. Each sequence uses a random subset of the steps.
 */
import * as fc from 'fast-check';
import { type Client, isChecked, membershipOf, pass, type Server, type State } from '../state.ts';
import { drawKnowledge, NEW_CLIENT } from './check.ts';
import { Draw } from './draw.ts';
import { advanceAsLastRelease } from './job.ts';
import { admission, type DrawnRequest, REQUESTS } from './request.ts';
import { type Implementation, Session } from './session.ts';

const EVENTS = [
  'time',
  'check',
  'retire',
  'restart',
  'reload',
  'failback',
  'other version',
  'operator',
  'evict',
  'old schedule',
] as const;
type Kind = keyof typeof REQUESTS | (typeof EVENTS)[number];
const KINDS = [...Object.keys(REQUESTS), ...EVENTS] as readonly Kind[];

/** Steps that only reach their corners together. */
const THEMES: readonly (readonly Kind[])[] = [
  ['acquire', 'acquire', 'release', 'unlock', 'raise', 'copy', 'time'],
  ['acquire', 'wait', 'wait', 'gather', 'release', 'release', 'unlock', 'time'],
  ['acquire', 'permit', 'permit', 'wait', 'scan', 'release', 'release', 'touch', 'time'],
  ['acquire', 'share', 'share', 'want', 'extend', 'release', 'touch', 'peek', 'time'],
  ['schedule', 'schedule', 'schedule', 'schedule', 'schedule', 'old schedule', 'time', 'time'],
  ['acquire', 'adopt', 'adopt', 'undo', 'undo', 'release', 'time'],
  ['acquire', 'share', 'extend', 'extend', 'extend', 'extend', 'release', 'restart', 'time'],
  ['acquire', 'share', 'extend', 'release', 'touch', 'touch backup', 'peek', 'evict', 'evict', 'time'],
  ['share', 'share', 'extend', 'release', 'touch', 'touch backup', 'evict', 'other version', 'time'],
  ['acquire', 'wait', 'adopt', 'undo', 'raise', 'copy', 'release', 'unlock', 'evict', 'evict', 'time'],
  ['check', 'check', 'check', 'restart', 'reload', 'failback', 'other version', 'time'],
  ['check', 'check', 'check', 'restart', 'inspect', 'admit', 'admit', 'acquire', 'other version', 'time'],
  ['check', 'check', 'check', 'operator', 'operator', 'restart', 'admit', 'acquire', 'time'],
];

const OFFERS = [
  { info: true, runId: true, witness: true },
  { info: true, runId: true, witness: true },
  { info: true, runId: true, witness: false },
  { info: true, runId: false, witness: false },
  { info: false, runId: true, witness: true },
  { info: false, runId: true, witness: false },
];

const EMPTY: State = {
  nowMs: 1_800_000_000_000,
  record: {},
  witnesses: {},
  sightings: {},
  resources: ['p', 'q', 'r'].map((name) => ({ name, tombstones: new Map() })),
};

const seeds = fc.noShrink(fc.noBias(fc.nat()));
const sequences = fc.record({
  setup: seeds,
  steps: fc.noBias(fc.array(seeds, { minLength: 1, maxLength: 80, size: 'max' })),
});

/** @param seen collects the kinds of replies, to show that the sequences reach all of them */
export function conformance(implementation: Implementation, seen = new Set<string>()) {
  return fc.property(sequences, async ({ setup, steps }) => {
    const walk = new Walk(implementation, new Draw(setup, EMPTY));
    for (const seed of steps) await walk.step(seed);
    for (const reply of walk.session.seen) seen.add(reply);
  });
}

function serverOf({ state, host }: Session, client: Client): Server {
  return { ...state, host, client, messages: [] };
}

class Walk {
  readonly session: Session;
  readonly #kinds: readonly Kind[];
  readonly #usualClient: Client;
  /** How often a request is preceded by the steps that end a grace period. */
  readonly #recoveryShare: number;
  readonly #history: State[] = [EMPTY];

  constructor(implementation: Implementation, draw: Draw) {
    const cluster = draw.chance(0.35) ? { node: 'n1', nodeEpoch: 0, epoch: 0 } : undefined;
    const host = draw.process({ offers: draw.pick(OFFERS), cluster, listeners: draw.listeners() });
    this.session = new Session(implementation, EMPTY, host, draw.chance(0.15));
    this.#kinds = [...draw.pick(THEMES), ...KINDS.filter(() => draw.chance(0.15))];
    this.#usualClient = draw.client(host);
    this.#recoveryShare = this.#kinds.includes('restart') ? draw.pick([0.05, 0.3]) : 0.8;
  }

  async step(seed: number): Promise<void> {
    const { session } = this;
    const draw = new Draw(seed, session.state);
    const kind = draw.pick(this.#kinds);
    const client = draw.chance(0.75) ? this.#usualClient : draw.client(session.host);
    if (draw.chance(0.2)) session.host = { ...session.host, listeners: draw.listeners() };
    if (kind === 'check') await session.check(client, drawKnowledge(draw, session.host));
    else if (kind === 'retire')
      await session.retire(client, draw.pick([0, 300, 15_000]), draw.near([session.state.record.since ?? 0]));
    else if (kind === 'time') this.#pass(draw.waitMs());
    else if (kind === 'restart' || kind === 'reload') this.#restart(draw, kind === 'reload');
    else if (kind === 'failback') session.host = { ...draw.process(session.host), id: session.host.id };
    else if (kind === 'other version') this.#writeAsOtherVersion(draw);
    else if (kind === 'old schedule') session.state = advanceAsLastRelease(draw);
    else if (kind === 'evict') this.#evict(draw);
    else if (kind === 'operator') this.#writeAsOperator(draw);
    else {
      if (kind !== 'inspect' && kind !== 'admit') await this.#prepare(draw, client);
      await this.#send(new Draw(seed + 1, session.state), client, kind);
    }
    this.#history.push(session.state);
  }

  /** Usually does what a client would do before its request, which would otherwise just be refused. */
  async #prepare(draw: Draw, client: Client): Promise<void> {
    const { session } = this;
    if (!isChecked(serverOf(session, client)) && draw.chance(0.8)) await session.check(client, NEW_CLIENT);
    if (!client.isAlone && membershipOf(serverOf(session, client)) === 'outside' && draw.chance(0.9))
      await session.send(client, [admission({ step: 'quarantine', durationMs: 0 })]);
    const { until: untilMs, high = 0 } = session.state.record;
    if (untilMs === undefined || !draw.chance(this.#recoveryShare)) return;
    this.#pass(Math.max(0, untilMs - session.state.nowMs));
    if (draw.chance(0.8))
      await session.send(client, [admission({ step: 'recover', initialCounter: high, untilMs })]);
  }

  async #send(draw: Draw, client: Client, kind: keyof typeof REQUESTS): Promise<void> {
    const batch = new Map<string, DrawnRequest>();
    for (let count = draw.pick([1, 1, 1, 2, 3]); count > 0; count--) {
      const drawn = REQUESTS[kind](draw, this.session.isPlain);
      const [first = drawn] = batch.values();
      if (drawn !== undefined && drawn.request.script === first?.request.script)
        batch.set(drawn.value, drawn);
    }
    if (batch.size > 0) await this.session.send(client, [...batch.values()]);
  }

  #pass(ms: number): void {
    const { session } = this;
    session.state = pass(session.state, ms);
    session.host = { ...session.host, uptimeS: session.host.uptimeS + Math.floor(ms / 1_000) };
  }

  /** Loads the current data, an older copy or nothing, from an AOF or a snapshot, in a new process or in the same one. */
  #restart(draw: Draw, isSameProcess: boolean): void {
    const { session } = this;
    const { nowMs } = session.state;
    const data = draw.pick([
      session.state,
      draw.pick(this.#history.slice(-6)),
      draw.pick(this.#history),
      EMPTY,
    ]);
    const isAof = draw.chance(0.6);
    const witnesses = Object.entries(data.witnesses).map(([name, witness]) => [
      name,
      witness && { ...witness, isFresh: false, aofId: isAof ? witness.aofId : undefined },
    ]);
    session.state = pass(
      { ...data, witnesses: Object.fromEntries(witnesses) },
      nowMs - data.nowMs + draw.pick([0, 50]),
    );
    if (!isSameProcess) session.host = draw.process(session.host);
  }

  /** Removes a lock, or less often another key. If the server doesn't count that as an eviction, it was a DEL. */
  #evict(draw: Draw): void {
    const state = structuredClone(this.session.state);
    const resource = draw.pick([state.resources[0]!, ...state.resources]);
    const key = draw.pick(['lock', 'lock', 'lock', 'lock', 'counter', 'tombstones', 'record']);
    if (key === 'record') state.record.expiresAtMs = 0;
    else if (key === 'tombstones') resource.tombstones.clear();
    else resource[key] = undefined;
    this.session.state = pass(state, 0);
    const { host } = this.session;
    if (draw.chance(0.5)) this.session.host = { ...host, evictionCount: host.evictionCount + 1 };
  }

  /** Announces a move or ends a pause, with the fields that check.lua and admit.lua read. */
  #writeAsOperator(draw: Draw): void {
    const state = structuredClone(this.session.state);
    const { record, nowMs } = state;
    const [untilMs, since] = [nowMs + draw.pick([50, 60_000]), Math.min(record.since ?? nowMs, nowMs)];
    if (draw.chance(0.5)) Object.assign(record, { since: untilMs, until: untilMs, why: 'replaced' });
    else Object.assign(record, { since, ended: since, until: 1, high: record.high ?? nowMs });
    this.session.state = state;
  }

  /**
   * The `redlock` package stores a lock without a token, and tidelock 0.1 notes the run ID in its own field. Up to 0.5, a
   * cheap client writes `high` without dating the record, another then dates it with 0, and a recovery leaves no `begun`.
   * Up to 0.6, a loss that is found late leaves no `why`. 0.17 doesn't list its readers.
   */
  #writeAsOtherVersion(draw: Draw): void {
    const state = structuredClone(this.session.state);
    const resource = draw.pick(state.resources);
    const { record } = state;
    const field = draw.pick(['since', 'begun', 'run', 'why', 'readers', 'readers', 'none', 'none']);
    if (record.high === undefined) record.high = state.nowMs;
    else if (field === 'since') record.since ??= 0;
    else if (field === 'begun') Object.assign(record, { begun: undefined, mark: undefined });
    else if (field === 'why') record.why = undefined;
    else if (field === 'readers') resource.backup &&= { ...resource.backup, isListed: false };
    else if (field === 'run') record.run = this.session.host.id;
    else
      resource.lock ??= {
        kind: 'exclusive',
        value: 'c1',
        token: undefined,
        expiresAtMs: state.nowMs + 5_000,
      };
    this.session.state = state;
  }
}
