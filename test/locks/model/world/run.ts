/**
 * Advances a state: delivers messages, lets time pass, and breaks connections. Unless a connection is stalled, messages
 * take no time, and each connection delivers them in order.
 */
import { syncsBeforeReply } from '../../../../src/client/appendfsync.ts';
import type { ClientState } from '../machine/client.ts';
import type { Input, Request } from '../machine/protocol.ts';
import { type Assumption, RETURN_WITHIN_MS } from './assumption.ts';
import { configOf, hostKeyOf, hostOf, infoOf, runIdOf } from './host.ts';
import { checkInvariants, checkScriptCall, isOwedTo, mustFindLoss, mustReturn } from './invariant.ts';
import { checkHolders, checkReport, checkRevoked, type Violation } from './property.ts';
import { allowsClientInfo, neighbourOf, type Setting } from './setting.ts';
import {
  type Client,
  copyState,
  dependsOnRecords,
  type Link,
  type Reply,
  type Server,
  type State,
} from './state.ts';

/** The next thing that can happen on a connection. */
export interface Step {
  readonly kind: 'reconnect' | 'request' | 'reply';
  readonly client: number;
  readonly server: number;
}

/** Receives the events of a run, to describe a counterexample. */
export interface Observer {
  onClient(run: Run, client: number, input: Input): void;
  onServer(run: Run, client: number, server: number, request: Request, reply: string | number): void;
  onLink(run: Run, client: number, server: number, event: 'stalled' | 'flows' | 'reset'): void;
  onFault(
    run: Run,
    server: number,
    event: 'crash' | 'back' | 'failover',
    memory?: 'kept' | 'stale' | 'empty',
  ): void;
  onEviction?(run: Run, server: number): void;
  onTime(run: Run, untilMs: number): void;
}

/** A run that takes more steps than this without time passing is a livelock. */
const MAX_STEPS_AT_ONCE = 6_000;
/** A bit in `strangers`: the check of all slots has lost its connection, so it may never finish. */
const SWEEP_INTERRUPTED = 1 << 30;

export class Run {
  readonly setting: Setting;
  readonly state: State;
  readonly observer: Observer | undefined;
  violation: Violation | undefined;
  /** Whether the run has broken an assumption that is switched on, or met a risk that an option accepts. */
  isExcluded = false;
  #steps = 0;

  /** @param state is copied */
  constructor(setting: Setting, state: State, observer?: Observer) {
    this.setting = setting;
    this.state = copyState(state);
    this.observer = observer;
    this.#resetStepCount();
  }

  get isOver(): boolean {
    return this.isExcluded || this.violation !== undefined;
  }

  breaks(assumption: Assumption): void {
    if (this.violation === undefined && !this.setting.switchedOff.includes(assumption))
      this.isExcluded = true;
  }

  violates(violation: Violation): void {
    if (!this.isOver) this.violation = violation;
  }

  client(client: number): Client {
    return this.state.clients[client]!;
  }

  server(server: number): Server {
    return this.state.servers[server]!;
  }

  link(client: number, server: number): Link {
    return this.state.links[client]?.[server] as Link;
  }

  /** A client's process starts with its first call, so until then it notices no fault. */
  hasStarted(client: number): boolean {
    return this.client(client).state.parent !== undefined;
  }

  /** Gives a client an input. */
  input(client: number, input: Input): void {
    this.#enter(client, this.setting.tree.after(this.client(client).state, this.state.nowMs, input));
  }

  nextStep(): Step | undefined {
    const { clients, servers } = this.state;
    if (this.isOver) return undefined;
    for (let client = 0; client < clients.length; client++) {
      const isRunning = this.client(client).status === 'running';
      for (let server = 0; server < servers.length; server++) {
        const { to, stalled, requests } = this.link(client, server);
        if (stalled === 'requests') continue;
        if (to !== 'nothing' && requests.length > 0) return { kind: 'request', client, server };
        const mayConnect = to === 'nothing' && isRunning && stalled === undefined;
        if (mayConnect && this.server(server).downAtMs === undefined)
          return { kind: 'reconnect', client, server };
      }
      for (let server = 0; isRunning && server < servers.length; server++) {
        const { stalled, replies } = this.link(client, server);
        if (stalled !== 'replies' && replies.length > 0) return { kind: 'reply', client, server };
      }
    }
    return undefined;
  }

  /** Requests that have queued up during an outage don't count. Each takes two steps, and may be repeated after a check. */
  #resetStepCount(): void {
    this.#steps = -4 * this.state.links.flat().reduce((sum, { requests }) => sum + requests.length, 0);
  }

  step({ kind, client, server }: Step): void {
    const link = this.link(client, server);
    if (++this.#steps > MAX_STEPS_AT_ONCE)
      this.violates({ property: 'no livelock', text: `c${client + 1} sends requests in an endless loop.` });
    else if (kind === 'reconnect') {
      link.to = 'master';
      this.input(client, { kind: 'reconnect', server });
    } else if (kind === 'request') {
      const [request, ...later] = link.requests;
      link.requests = later;
      // Serving it may publish a message to this very link.
      const reply = this.serve(client, request as Request);
      link.replies = [...link.replies, reply];
    } else {
      const [reply, ...later] = link.replies;
      link.replies = later;
      link.hasAnswered = true;
      const { input, request } = reply as Reply;
      const isOwn = request?.kind === 'script' && !request.isSibling;
      const isChecked = isOwn && input.kind === 'reply' && String(input.value).startsWith('checked');
      link.hasChecked ||= isChecked;
      link.knowsNewMaster ||= isChecked && link.to === 'master';
      this.input(client, input);
    }
  }

  /** Delivers messages until none can be delivered. */
  settle(): void {
    for (let step = this.nextStep(); step !== undefined; step = this.nextStep()) this.step(step);
    this.#noteContacts();
    checkRevoked(this);
    checkInvariants(this);
  }

  /** Lets time pass, with all its timers and their messages, until `untilMs` or until `isDone` returns true. */
  pass(untilMs: number, isDone = () => false): void {
    const { state, setting } = this;
    for (this.settle(); !this.isOver && !isDone(); this.settle()) {
      const stops = state.servers.map(({ oldStopsAtMs }) => oldStopsAtMs ?? untilMs);
      const [atMs, first] = this.#findFirstAwake(Math.min(untilMs, ...stops));
      this.#advance(atMs);
      if (first === undefined && this.#stopOldMasters() === 0) return;
      if (first !== undefined) this.#enter(...first);
      // Others must run their timers of the same millisecond before they can take a message.
      for (const [client, { status, state: asleep }] of state.clients.entries()) {
        const awake = status === 'killed' ? undefined : setting.tree.wake(asleep, atMs);
        if (awake !== undefined) this.#enter(client, awake);
      }
    }
  }

  /** Returns the first time at which a client's timers do something visible, and that client; or else `untilMs`. */
  #findFirstAwake(
    untilMs: number,
  ): readonly [atMs: number, first?: readonly [number, ClientState] | undefined] {
    const { tree, isLinear } = this.setting;
    const alive = [...this.state.clients.entries()].filter(([, { status }]) => status !== 'killed');
    for (let atMs = this.state.nowMs; ;) {
      const timers = isLinear ? alive.map(([, { state }]) => tree.nextTimerAtMs(state, atMs)) : [];
      atMs = Math.min(untilMs, Math.max(atMs + 1, Math.min(...timers)));
      let first: readonly [client: number, awake: ClientState] | undefined;
      for (const [client, { state }] of alive) {
        const awake = tree.wake(state, atMs);
        if (awake !== undefined && (first === undefined || awake.atMs < atMs))
          [first, atMs] = [[client, awake], awake.atMs];
      }
      if (first !== undefined || atMs === untilMs) return [atMs, first];
    }
  }

  stall(client: number, server: number, direction: Link['stalled']): void {
    this.link(client, server).stalled = direction;
    this.observer?.onLink(this, client, server, direction === undefined ? 'flows' : 'stalled');
  }

  /** Closes a connection. Replies on their way are lost. */
  disconnect(client: number, server: number): void {
    const link = this.link(client, server);
    if (link.to === 'nothing') return;
    if (!this.hasStarted(client)) {
      link.to = 'nothing';
      return;
    }
    if (this.#isSweeping(link) && this.server(server).strangers !== 0)
      this.server(server).strangers |= SWEEP_INTERRUPTED;
    const unanswered = [...link.replies.flatMap(({ request }) => request ?? []), ...link.requests];
    const { onLoss } = this.setting;
    const isAlive = this.client(client).status !== 'killed';
    link.to = 'nothing';
    link.hasFollowed = false;
    link.requests = isAlive && onLoss === 'resend' ? unanswered : [];
    link.replies =
      isAlive && onLoss === 'reject' ? unanswered.map((request) => replyTo(request, 'ECONNRESET', true)) : [];
    if (onLoss === 'drop' && unanswered.length > 0)
      this.state.ledger = { ...this.state.ledger, hasLoss: true, hasLostRequest: true };
    if (isAlive) this.input(client, { kind: 'disconnect', server });
  }

  /** Forgets a connection's unanswered requests, whatever its client would normally do with them. */
  dropRequests(client: number, server: number): void {
    Object.assign(this.link(client, server), { requests: [], replies: [] });
    this.state.ledger = { ...this.state.ledger, hasLoss: true, hasLostRequest: true };
  }

  /** Executes a request on the process that the client is connected to. */
  serve(client: number, request: Request): Reply {
    const { setting, state } = this;
    const [link, server] = [this.link(client, request.server), this.server(request.server)];
    if (isForOldMaster(request) && server.oldStopsAtMs === undefined)
      return replyTo(request, 'READONLY', true);
    const role = link.to === 'old' || isForOldMaster(request) ? 'old' : 'master';
    const process = server[role] ?? server.master;
    const allowsInfo = allowsClientInfo(setting);
    if (request.kind === 'info')
      return allowsInfo
        ? replyTo(request, infoOf(setting, process, state.nowMs))
        : replyTo(request, 'NOPERM', true);
    if (request.kind === 'synced-run')
      return replyTo(request, syncsBeforeReply(configOf(setting)) && allowsInfo ? runIdOf(process) : '');
    if (request.kind === 'wait-aof') {
      if (role === 'master') Object.assign(server, { onDisk: process.data, unsynced: [] });
      return replyTo(request, 1);
    }
    if (request.kind !== 'script') {
      const others = link.channels.filter((channel) => 'channel' in request && channel !== request.channel);
      link.channels = request.kind === 'subscribe' ? [...others, request.channel] : others;
      return replyTo(request, 'OK');
    }
    if (!isForOldMaster(request)) this.#checkCaller(client, request);
    const peers = state.links.flatMap((row) => row[request.server] ?? []).filter(({ to }) => to === role);
    const channels = peers.flatMap((peer) => peer.channels);
    const { data, reply, isError, published } = setting.runner.run(
      setting.replacements.get(request.script.sha1) ?? request.script,
      process.data,
      request.call,
      hostKeyOf(setting, process, state.nowMs, channels),
      () => hostOf(setting, process, state.nowMs, channels),
    );
    server[role] = { ...process, data };
    if (setting.isLinear && role === 'master' && data !== process.data)
      server.unsynced = [...server.unsynced, process.data];
    if (!this.isOver) checkScriptCall(this, client, request, { role, before: process, reply: String(reply) });
    for (const [channel, text] of published)
      for (const peer of peers.filter((each) => each.channels.includes(channel))) {
        const input: Input = { kind: 'message', server: request.server, channel, text };
        peer.replies = [...peer.replies, { input, key: `${channel} ${text}`, request: undefined }];
      }
    // No other program writes to the lock keys, so a script has no reason to call one broken.
    if (isError || reply === '' || String(reply).startsWith('broken'))
      this.violates({
        property: 'no unexpected error',
        text: `${request.script.name}.lua answers "${reply}".`,
      });
    this.observer?.onServer(this, client, request.server, request, reply);
    return replyTo(request, reply, isError);
  }

  #checkCaller(client: number, { server, call, isSibling }: Extract<Request, { kind: 'script' }>): void {
    if (isSibling || neighbourOf(this.setting, client) !== undefined) return;
    if (this.link(client, server).to !== 'old') {
      const { owed, oldStopsAtMs } = this.server(server);
      const mayBeHeld =
        oldStopsAtMs !== undefined ||
        owed.some(({ key, untilMs }) => call.keys.includes(key) && untilMs > this.state.nowMs);
      const waits = this.setting.rules[client]?.restart !== 'nothing';
      if (!waits || mustFindLoss(this, client, server)) return;
      // On a server without an identity, one check is enough to spare the client every later pause.
      if (this.setting.identity === 'none') this.breaks('identifiable');
      else if (mayBeHeld && this.setting.rules[client]!.quarantinesNewServers)
        this.breaks('announced-takeover');
      // That is what `quarantineNewServers: false` means.
      else if (mayBeHeld) this.isExcluded ||= this.violation === undefined;
      // Without a grace period, nothing gives the clock time to catch up with the tokens.
      if (this.state.ledger.isClockBehind) this.breaks('clock-after-loss');
      return;
    }
    const hasMoved = ({ state, status }: Client, other: number) =>
      status !== 'killed' &&
      neighbourOf(this.setting, other) === undefined &&
      state.output.hold !== undefined &&
      this.link(other, server).to !== 'old' &&
      !reachesOldMaster(this.link(other, server));
    if (this.state.clients.some(hasMoved)) this.breaks('holders-stay');
    if (dependsOnRecords(this.state)) this.breaks('records-survive');
  }

  #enter(client: number, next: ClientState): void {
    this.client(client).state = next;
    for (const request of next.output.requests) {
      const link = this.link(client, request.server);
      link.requests = [...link.requests, request];
    }
    this.observer?.onClient(this, client, next.input);
    for (const report of next.output.reports) checkReport(this, client, report);
    checkHolders(this);
  }

  /** Notes the clients that have reached a server's current master, or the old one that still serves them. */
  #noteContacts(): void {
    for (const [client, row] of this.state.links.entries())
      for (const [index, link] of row.entries()) {
        if (link.stalled !== undefined || this.client(client).status !== 'running') continue;
        const server = this.server(index);
        // A caller that may still get a lock from a lost grant has yet to return as its holder.
        const { hold, pending } = this.client(client).state.output;
        const hasReturned = hold !== undefined || pending.length === 0 || !isOwedTo(server, client);
        if (hasReturned && link.to === 'old' && link.awayAtMs !== undefined)
          link.awayAtMs = server.oldStopsAtMs;
        if (link.to !== 'master') continue;
        if (hasReturned) link.awayAtMs = undefined;
        const isWitness = ((server.strangers >> client) & 1) === 0 && !neighbourOf(this.setting, client);
        const isSwept =
          (server.strangers & SWEEP_INTERRUPTED) === 0 &&
          !this.state.links.some((links) => this.#isSweeping(links[index]!));
        if (isWitness && isSwept) server.strangers = 0;
      }
  }

  /** Whether a client may be held up while it checks a cluster's slots, which only the first to notice a loss does. */
  #isSweeping({ to, stalled }: Link): boolean {
    return this.setting.isCluster && to === 'master' && stalled !== undefined;
  }

  #advance(toMs: number): void {
    const { state } = this;
    for (const [client, row] of state.links.entries()) {
      const { hold } = this.client(client).state.output;
      if (hold === undefined || !mustReturn(this, client, hold)) continue;
      const isLate = ({ awayAtMs }: Link) =>
        awayAtMs !== undefined && Math.min(toMs, hold.untilMs) > awayAtMs + RETURN_WITHIN_MS;
      if (row.some(isLate)) this.breaks('holders-return');
    }
    this.observer?.onTime(this, toMs);
    if (toMs > state.nowMs) this.#resetStepCount();
    state.nowMs = toMs;
  }

  /** Returns the number of replaced masters whose time is up. */
  #stopOldMasters(): number {
    const due = [...this.state.servers.entries()].filter(
      ([, { oldStopsAtMs }]) => oldStopsAtMs === this.state.nowMs,
    );
    for (const [index, server] of due) {
      server.oldStopsAtMs = undefined;
      for (const client of this.state.clients.keys())
        if (this.link(client, index).to === 'old') this.disconnect(client, index);
    }
    return due.length;
  }
}

function isForOldMaster(request: Request): boolean {
  return request.kind === 'script' && request.isForOldMaster === true;
}

/** Whether nothing keeps a client from pausing the master that it has left. A client that doesn't try has no excuse. */
function reachesOldMaster({ hasFollowed, requests }: Link): boolean {
  return hasFollowed && !requests.some(isForOldMaster);
}

function replyTo(request: Request, value: string | number, isError = false): Reply {
  return {
    input: { kind: 'reply', request: request.number, value, isError },
    key: `${request.number} ${value}`,
    request,
  };
}
