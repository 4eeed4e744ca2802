/**
 * TrialEngine: the Redis on which orders are tried. Each order begins with the same data at the same time; what the one before
 * has changed is put back.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { nextTurn } from '../../base/event-loop.ts';
import type { Reply } from '../../base/reply.ts';
import type { World } from '../../base/world.ts';
import { type Peer, type Session, SILENT_PEER } from '../../core/client/session.ts';
import type { Command } from '../../core/command/command.ts';
import type { EffectListener } from '../../core/command/effect.ts';
import { Engine } from '../../engine/engine.ts';
import { optionsOfTests } from '../../engine/option/environment.ts';
import { namesOf } from '../../server/command-names.ts';
import { commandsOfServer } from '../../testing/client-commands.ts';
import { clusterCommand } from '../../testing/cluster.ts';
import { ReplyWriter } from '../../wire/encoder.ts';
import type { NameTable } from '../../wire/name-table.ts';
import { type AskedServer, SERVER_ADDRESS } from '../caller/connection.ts';
import type { Request } from '../tree/moment.ts';
import { KeyUse, placeName } from './key-use.ts';

const START_MS = 1_700_000_000_000;

/** The time of an order, ms since its start. Timers are not needed: who waits is woken by the order. */
class TrialClock implements World {
  ms = 0;
  nowMs = (): number => START_MS + this.ms;
  nowMicros = (): number => this.nowMs() * 1000;
  monotonicMs = (): number => this.ms;
  /** Always the same: what SPOP takes must depend on the data alone. */
  random = (): number => 0.5;
  randomName = (size: number): string => '00'.repeat(size);
  setTimer = () => ({ cancel: () => {} });
  defer = nextTurn;
}

/** A key that orders have changed, or had from the start. */
export interface Place {
  readonly name: string;
  readonly db: number;
  readonly key: ByteString;
}

/** A request, or the effect of one. */
interface Runnable {
  readonly db: number;
  readonly argv: readonly ByteString[];
  readonly command?: Command | undefined;
}

/** A value as DUMP has it, with the time when it expires; -1 for never. */
interface Stored {
  readonly dump: ByteString;
  readonly expiresAtMs: number;
}

export class TrialEngine implements AskedServer {
  readonly clock = new TrialClock();
  readonly engine = new Engine({ world: this.clock, ...optionsOfTests() });
  readonly keys = new KeyUse();
  readonly names: NameTable<Command>;
  readonly #core = this.engine.core;
  readonly #reader: Session;
  readonly #sessions = new Set<Session>();
  readonly #writer = new ReplyWriter();
  readonly #first = new Map<string, Place & Stored>();
  /** What may differ from the first data. */
  readonly #changed = new Map<string, Place>();
  #isObserving = true;
  /** How many units have changed data since the engine began. */
  writes = 0;
  /** Gets the effects of what callers write. */
  onWrite: EffectListener | undefined;

  constructor() {
    const { executor } = this.#core;
    this.#reader = this.open(SILENT_PEER);
    this.#reader.resp = 3;
    // Whatever credentials an application has, and also for clients of clusters.
    const commands = commandsOfServer(this.#core);
    const cluster = clusterCommand(SERVER_ADDRESS);
    this.names = namesOf({ get: (name) => (name === 'cluster' ? cluster : commands.get(name)) });
    // Here all commands pass: of clients, of transactions and of scripts.
    const invoke = executor.invoke.bind(executor);
    executor.invoke = (command, argv) => {
      if (this.#isObserving) this.#observe(command, argv);
      return invoke(command, argv);
    };
    this.#core.effects.listen((group) => {
      if (!this.#isObserving) return;
      this.writes++;
      this.onWrite?.(group);
    });
  }

  #observe(command: Command, argv: readonly ByteString[]): void {
    const { ctx } = this.#core.executor;
    const uses = this.keys.note(command, argv, ctx);
    if (uses === 'all') this.#noteAll();
    else for (const { key, isWritten } of uses) if (isWritten) this.#noteChange(ctx.db.index, key);
  }

  #noteChange(db: number, key: ByteString): void {
    const name = placeName(db, key);
    if (!this.#changed.has(name)) this.#changed.set(name, { name, db, key });
  }

  #noteAll(): void {
    for (const { index } of this.#core.keyspace.databases)
      for (const key of this.#keysOf(index)) this.#noteChange(index, key);
    for (const place of this.#first.values()) this.#changed.set(place.name, place);
  }

  /** Without a command, because one may be running. */
  #keysOf(db: number): readonly ByteString[] {
    return this.#core.keyspace.databases[db]?.keys(() => true) ?? [];
  }

  open(peer: Peer): Session {
    const session = this.#core.clients.open(peer);
    session.terms = { maySuspend: false };
    return session;
  }

  /** A session that ends with the order. */
  openForOrder(peer: Peer): Session {
    const session = this.open(peer);
    this.#sessions.add(session);
    return session;
  }

  close(session: Session): void {
    this.#core.clients.close(session);
    this.#sessions.delete(session);
  }

  execute(session: Session, command: Command | undefined, argv: readonly ByteString[]): Reply | undefined {
    return this.#core.executor.execute(session, command, argv);
  }

  /** Runs a request in its database. */
  run(session: Session, { db, argv, command = this.#commandOf(argv) }: Runnable): Reply | undefined {
    const database = this.#core.keyspace.databases[db];
    if (database !== undefined) session.db = database;
    return this.#core.executor.execute(session, command, argv);
  }

  #commandOf(argv: readonly ByteString[]): Command | undefined {
    return this.#core.commands.find(argv[0] as ByteString);
  }

  /** Replies as a client gets them. */
  encode(replies: readonly Reply[], resp: 2 | 3): ByteString {
    this.#writer.reset();
    for (const reply of replies) this.#writer.write(reply, resp);
    return bytes(this.#writer.view().latin1Slice());
  }

  /** Ends the wait of a blocking command, as its timeout does. */
  timeOut(session: Session): void {
    const { waiter } = session;
    if (waiter !== undefined) this.#core.executor.endWait(session, waiter.block.timeoutReply);
  }

  requestOf(db: number, argv: readonly ByteString[]): Request {
    return this.keys.requestOf(db, argv, this.#commandOf(argv));
  }

  /** Runs a command of the explorer, which leaves no trace. */
  ask(db: number, ...words: readonly string[]): Reply {
    this.#isObserving = false;
    try {
      return this.run(this.#reader, { db, argv: words.map(bytes) }) as Reply;
    } finally {
      this.#isObserving = true;
    }
  }

  /** From now on, orders begin with the data as they are. */
  keepData(): void {
    this.#changed.clear();
    for (const { index: db } of this.#core.keyspace.databases)
      for (const key of this.#keysOf(db)) {
        const name = placeName(db, key);
        this.#first.set(name, { name, db, key, ...this.#stored({ db, key }) });
      }
  }

  /** Begins a new order. */
  reset(): void {
    for (const session of this.#sessions) this.close(session);
    if (this.clock.ms > 0)
      for (const place of this.#first.values())
        if (place.expiresAtMs >= 0) this.#changed.set(place.name, place);
    this.clock.ms = 0;
    for (const { name, db, key } of this.#changed.values()) {
      this.ask(db, 'DEL', key);
      const first = this.#first.get(name);
      if (first !== undefined) this.restore(first);
    }
    this.#changed.clear();
  }

  restore({ db, key, dump, expiresAtMs }: Place & Stored): void {
    this.ask(db, 'RESTORE', key, String(Math.max(0, expiresAtMs)), dump, 'ABSTTL');
  }

  /** The keys that have a time to live. */
  get expiring(): readonly Place[] {
    const places = new Map([...this.#first, ...this.#changed]);
    return [...places.values()].filter(({ db, key }) => (this.ask(db, 'PTTL', key) as number) >= 0);
  }

  /** Lets a key expire before its time. */
  expire({ db, key }: Pick<Place, 'db' | 'key'>): void {
    this.#noteChange(db, key);
    this.ask(db, 'DEL', key);
  }

  #stored({ db, key }: Pick<Place, 'db' | 'key'>): Stored {
    const dump = (this.ask(db, 'DUMP', key) as ByteString | null) ?? bytes('');
    return { dump, expiresAtMs: this.ask(db, 'PEXPIRETIME', key) as number };
  }

  /** The keys that there are at the start. */
  get first(): readonly (Place & Stored)[] {
    return [...this.#first.values()];
  }

  /** The keys that may differ from the first data, in the order of their names. */
  get changed(): readonly Place[] {
    return [...this.#changed.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** The data exactly, by what differs from the first ones. */
  get state(): string {
    let text = '';
    for (const place of this.changed) {
      const { dump, expiresAtMs } = this.#stored(place);
      const first = this.#first.get(place.name);
      if (dump === (first?.dump ?? '') && expiresAtMs === (first?.expiresAtMs ?? -2)) continue;
      text += `${place.name} ${expiresAtMs} ${dump}\n`;
    }
    return text;
  }
}
