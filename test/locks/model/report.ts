/** Converts a counterexample to a lab history, so that it is described and drawn like any lab run. */
import { inspect, isDeepStrictEqual } from 'node:util';
import { US_PER_MS } from '../../../src/base/clock/time-units.ts';
import type { CheckedViolation, Verdict } from '../../../src/test-tools/lab/check/check-run.ts';
import type { GuaranteeName } from '../../../src/test-tools/lab/check/guarantee/violation.ts';
import type { LabEvent } from '../../../src/test-tools/lab/history/event.ts';
import type { History } from '../../../src/test-tools/lab/history/history.ts';
import type { NewEvent } from '../../../src/test-tools/lab/history/recorder.ts';
import { renderPage } from '../../../src/test-tools/lab/picture/page.ts';
import { replaceIdsWithNames } from '../../../src/test-tools/lab/story/display-name.ts';
import { formatStory, tellStory } from '../../../src/test-tools/lab/story/story.ts';
import { writeTimeline } from '../../../src/test-tools/lab/story/text-timeline.ts';
import type { Hold, Input, Request } from './machine/protocol.ts';
import { DEFAULT_DEPLOYMENT } from './scenario.ts';
import { type Counterexample, replay, type Scenario, type SearchOptions } from './search.ts';
import { GRACE_MS } from './world/assumption.ts';
import { entriesOf, holdersIn, timeAfter } from './world/host.ts';
import type { Property } from './world/property.ts';
import type { Observer, Run } from './world/run.ts';
import type { Deployment } from './world/setting.ts';

export interface Explanation {
  /** The moves, the story and the timeline. */
  readonly text: string;
  /** Every request with its reply. */
  readonly messages: string;
  /** The lab's HTML page. */
  readonly page: string;
}

/** The lab's guarantee that is closest to each property. It chooses the marks in the picture. */
const GUARANTEES: Partial<Record<Property, GuaranteeName>> = {
  'one holder': 'exclusion',
  'increasing tokens': 'tokens',
  'a free lock is granted': 'progress',
  'a released lock is handed over': 'progress',
};

export async function explain(
  scenario: Scenario,
  found: Counterexample,
  options: SearchOptions = {},
): Promise<Explanation> {
  const recorder = new Recorder();
  const run = await replay(scenario, found, options, recorder);
  if (run.violation?.property !== found.property)
    throw new Error(`the counterexample for "${found.property}" could not be reproduced`);
  const atUs = run.state.nowMs * US_PER_MS;
  const locks = (found.clients ?? []).flatMap((client) => recorder.lockOf(client) ?? []);
  // Two holders overlap until the first deadline.
  const deadlines = (found.clients ?? []).map((client) => run.client(client).state.output.hold?.untilMs ?? 0);
  const untilUs =
    found.property === 'one holder' ? Math.max(atUs + US_PER_MS, Math.min(...deadlines) * US_PER_MS) : atUs;
  const violation: CheckedViolation = {
    ...{ promise: GUARANTEES[found.property] ?? 'clean', sinceUs: 0, atUs, untilUs, locks, resource: 'r1' },
    ...{ sentence: found.text, reliesOn: [], verdict: 'inside', broken: [] },
  };
  const history = recorder.historyOf(scenario, untilUs);
  const promises = [
    { promise: violation.promise, about: found.property, outcome: 'inside', violations: [violation] },
  ] as const;
  const verdict: Verdict = { status: 'inside', violations: [violation], promises };
  const moves = found.choices.map(
    ({ label, delays }) => `${label}${delays.length > 0 ? ', and a message is delayed' : ''}`,
  );
  const steps = [...moves, ...(found.goal !== undefined ? ['all faults end'] : [])];
  const text = [
    `${scenario.name}: "${found.property}" is violated.`,
    `Deployment: ${describeDeployment(scenario.deployment)}`,
    ...run.setting.switchedOff.map((name) => `This search doesn't assume ${name}.`),
    ...(scenario.setup.length > 0 ? [`Setup: ${replaceIdsWithNames(scenario.setup.join('; '))}`] : []),
    ...steps.map((step, index) => `  ${index + 1}. ${replaceIdsWithNames(step)}`),
    '',
    formatStory(tellStory(history, verdict)),
    writeTimeline(history, verdict),
  ].join('\n');
  return { text, messages: recorder.messages.join('\n'), page: renderPage(history, verdict) };
}

/** Lists the ways in which a deployment differs from the default one. */
function describeDeployment(deployment: Deployment): string {
  const differences = Object.entries(deployment).filter(
    ([name, value]) => !isDeepStrictEqual(value, DEFAULT_DEPLOYMENT[name as keyof Deployment]),
  );
  return inspect(Object.fromEntries(differences), {
    depth: null,
    breakLength: Number.POSITIVE_INFINITY,
    compact: true,
  });
}

interface Holder {
  calls: number;
  /** The number of the call that is asking for a lock. */
  asking: number | undefined;
  lock: { readonly op: number; readonly hold: Hold } | undefined;
}

class Recorder implements Observer {
  readonly messages: string[] = [];
  readonly #events: LabEvent[] = [];
  readonly #holders: Holder[] = [];
  /** The owner and the expiry of each lock key that has been recorded, by server, name and owner. */
  readonly #keys = new Map<
    string,
    { readonly instance: string; readonly key: string; readonly owner: string; readonly untilUs: number }
  >();
  readonly #owners = new Map<string, string>();
  #nowUs = 0;

  lockOf(client: number): string | undefined {
    const op = this.#holders[client]?.lock?.op;
    return op === undefined ? undefined : `c${client + 1}/${op}`;
  }

  onClient(run: Run, index: number, input: Input): void {
    const client = `c${index + 1}`;
    const { status, state } = run.client(index);
    this.#holders[index] ??= { calls: 0, asking: undefined, lock: undefined };
    const holder = this.#holders[index];
    if (status === 'killed') {
      this.#add({ kind: 'kill', client });
      return;
    }
    if (input.kind === 'pause' || input.kind === 'resume') this.#add({ kind: input.kind, client });
    if (input.kind === 'call') this.#onCall(client, holder, input.operation);
    for (const report of state.output.reports) {
      const op = holder.asking;
      // An election acquires its lock again for every term.
      if (report.kind === 'granted' && state.output.pending.includes('elect')) {
        const {
          names: [name = ''],
          ttlMs,
        } = report.hold;
        if (holder.asking === undefined) this.#onCall(client, holder, { kind: 'elect', name, ttlMs });
        this.#grant(client, holder, report.hold);
      }
      if (report.kind === 'lost' && holder.lock)
        this.#add({ kind: 'told', client, lock: holder.lock.op, cause: 'lost' });
      if (report.kind === 'ran' || report.kind === 'transferred')
        this.#endLock(client, holder, report.kind === 'ran' ? report.hold : undefined);
      if (
        op === undefined ||
        holder.asking === undefined ||
        state.output.pending.some((kind) => ACQUIRING_CALLS.includes(kind))
      )
        continue;
      if (report.kind === 'granted' || report.kind === 'adopted') this.#grant(client, holder, report.hold);
      else if (report.kind === 'skipped')
        this.#add({ kind: 'refused', client, op, error: 'the lock is taken, or the job is not due' });
      else if ('error' in report) this.#add({ kind: 'failed', client, op, error: report.error });
      else continue;
      holder.asking = undefined;
    }
    this.#noteExtension(client, holder, state.output.hold);
  }

  onServer(run: Run, client: number, server: number, request: Request, reply: string | number): void {
    const args = request.kind === 'script' ? [request.script.name, ...request.call.args] : [request.kind];
    const isOld = run.link(client, server).to === 'old' || 'isForOldMaster' in request;
    const to = `i${server + 1}${isOld ? ' (old master)' : ''}`;
    this.messages.push(
      `${run.state.nowMs} c${client + 1} → ${to}: ${args.map((arg) => arg.slice(0, 40)).join(' ')} ⇒ ${reply}`,
    );
    this.#noteKeys(run, server);
  }

  onLink(_: Run, index: number, server: number, event: 'stalled' | 'flows' | 'reset'): void {
    const link = { client: `c${index + 1}`, instance: `i${server + 1}` };
    this.#add(
      event === 'stalled'
        ? { kind: 'partition', ...link, way: 'both' }
        : { kind: event === 'flows' ? 'heal' : 'reset', ...link },
    );
  }

  onFault(
    run: Run,
    server: number,
    kind: 'crash' | 'back' | 'failover',
    memory: 'kept' | 'stale' | 'empty' = 'kept',
  ): void {
    const instance = `i${server + 1}`;
    this.#add(kind === 'crash' ? { kind, instance } : { kind, instance, memory, lost: [] });
    this.messages.push(`${run.state.nowMs} ${instance} ${kind} ${kind === 'crash' ? '' : memory}`);
    this.#noteKeys(run, server);
  }

  onTime(_: Run, untilMs: number): void {
    const expiring = [...this.#keys].filter(([, { untilUs }]) => untilUs <= untilMs * US_PER_MS);
    for (const [name, { untilUs, ...key }] of expiring.sort(
      ([, one], [, other]) => one.untilUs - other.untilUs,
    )) {
      this.#nowUs = Math.max(this.#nowUs, untilUs);
      this.#add({ kind: 'key-expired', ...key });
      this.#keys.delete(name);
    }
    this.#nowUs = untilMs * US_PER_MS;
  }

  historyOf({ name, deployment }: Scenario, endUs: number): History {
    const names = (letter: string, length: number) =>
      Array.from({ length }, (_, index) => `${letter}${index + 1}`);
    return {
      header: {
        ...{ kind: 'run', version: 1, seed: 0, replay: '', library: `tidelock (${name})` },
        instances: names('i', deployment.servers),
        clients: names('c', deployment.clients),
        assumptions: {
          clockRateBound: 0.005,
          clockStepUs: 0,
          amnesia: deployment.servers,
          evictions: 0,
          pauseUs: 0,
          delayUs: 0,
        },
        promises: { settleUs: 0, progressUs: 0, orphanUs: 0, fenced: true },
      },
      events: [...this.#events, { kind: 'end', at: endUs }],
    };
  }

  #onCall(client: string, holder: Holder, operation: Extract<Input, { kind: 'call' }>['operation']): void {
    if (operation.kind === 'release') this.#endLock(client, holder);
    if (operation.kind === 'cancel' && holder.asking !== undefined)
      this.#add({ kind: 'abort', client, op: holder.asking });
    if (!ACQUIRING_CALLS.includes(operation.kind)) return;
    const resources = ('name' in operation ? operation.name : '0').split(' ').map(resourceOf);
    const ttlUs = ('ttlMs' in operation ? operation.ttlMs : GRACE_MS) * US_PER_MS;
    const mode = 'shared' in operation ? 'shared' : 'exclusive';
    holder.asking = ++holder.calls;
    this.#add({
      kind: 'acquire',
      client,
      op: holder.asking,
      resource: resources[0] ?? '',
      resources,
      ttlUs,
      mode,
      limit: ('permits' in operation && operation.permits) || 1,
    });
  }

  #grant(client: string, holder: Holder, hold: Hold): void {
    const op = holder.asking ?? 0;
    this.#add({
      kind: 'granted',
      client,
      op,
      untilUs: hold.untilMs * US_PER_MS,
      ...(hold.token !== undefined && { token: hold.token }),
    });
    holder.lock = { op, hold };
    holder.asking = undefined;
  }

  /** @param briefly a lock that is granted first, as for the run of a job */
  #endLock(client: string, holder: Holder, briefly?: Hold): void {
    if (briefly !== undefined) this.#grant(client, holder, briefly);
    if (holder.lock === undefined) return;
    if (briefly !== undefined) this.#add({ kind: 'enter', client, lock: holder.lock.op });
    this.#add({ kind: 'leave', client, lock: holder.lock.op });
    this.#add({ kind: 'release', client, op: ++holder.calls, lock: holder.lock.op });
    holder.lock = undefined;
  }

  #noteExtension(client: string, holder: Holder, hold: Hold | undefined): void {
    const { lock } = holder;
    if (lock === undefined || hold === undefined || hold.untilMs <= lock.hold.untilMs + 1) return;
    const op = ++holder.calls;
    this.#add({ kind: 'extend', client, op, lock: lock.op, ttlUs: hold.ttlMs * US_PER_MS });
    this.#add({ kind: 'granted', client, op, untilUs: hold.untilMs * US_PER_MS });
    holder.lock = { op: lock.op, hold };
  }

  /** Records the changes to the lock keys of a server's master. */
  #noteKeys({ state, setting }: Run, server: number): void {
    const instance = `i${server + 1}`;
    const { master } = state.servers[server]!;
    const gone = new Set([...this.#keys.keys()].filter((name) => name.startsWith(instance)));
    const changes = entriesOf(setting, master, state.nowMs).flatMap((entry) =>
      holdersIn(entry).map((arg) => {
        const key = {
          instance,
          key: resourceOf(entry.key.replace('}', '').slice(-1)),
          owner: this.#ownerOf(arg),
        };
        const name = Object.values(key).join();
        gone.delete(name);
        return [
          name,
          { ...key, untilUs: timeAfter(setting, master, entry.expiresAtMs) * US_PER_MS },
        ] as const;
      }),
    );
    for (const name of gone) {
      const { key = '', owner = '' } = this.#keys.get(name) ?? {};
      this.#add({ kind: 'key-released', instance, key, owner });
      this.#keys.delete(name);
    }
    for (const [name, key] of changes) {
      const before = this.#keys.get(name);
      if (before?.untilUs !== key.untilUs)
        this.#add({ kind: before === undefined ? 'key-granted' : 'key-extended', ...key });
      this.#keys.set(name, key);
    }
  }

  #ownerOf(value: string): string {
    const [index] = value;
    const holder = this.#holders[Number(index) - 1];
    const owner = this.#owners.get(value) ?? `c${index}/${holder?.asking ?? holder?.lock?.op ?? 0}`;
    this.#owners.set(value, owner);
    return owner;
  }

  #add(event: NewEvent): void {
    this.#events.push({ ...event, at: this.#nowUs } as LabEvent);
  }
}

const ACQUIRING_CALLS: readonly string[] = ['acquire', 'using', 'adopt', 'runOnce', 'elect'];

function resourceOf(name: string): string {
  return `r${Number(name) + 1}`;
}
