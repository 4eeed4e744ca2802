/**
 * The console's clients. They share one engine, which starts as a copy of the data in the Data panel, and from then on
 * the panel shows this engine. Clients can block and subscribe as on a real server, so the clock follows real time.
 */
import { fromText, toText } from '../../../base/bytes.ts';
import { realSetTimeout } from '../../../base/event-loop.ts';
import { ErrorReply, type Reply, ReplySequence } from '../../../base/reply.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import { RealWorld } from '../../../base/world.ts';
import { type Session, SILENT_PEER } from '../../../embedded/core/client/session.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { formatReceivedReply } from '../../../embedded/wire/format-reply.ts';
import { openCallerSession } from '../../debugger/apply-context.ts';
import type { Input, KeyList } from '../protocol.ts';
import { formatHelp } from './help.ts';
import { sendScript } from './request.ts';
import type { ConsoleData } from './workbench.ts';

export interface ConsoleListener {
  /** Called when a client has received a reply, or is blocked and waiting for one. */
  onOutput(client: number, text: string, isWaiting: boolean): void;
  /** Called when the Data panel needs to be redrawn. */
  onDataChanged(data: KeyList): void;
}

/** How often the engine's clock is advanced to match real time. */
const CLOCK_TICK_INTERVAL_MS = 50;
/** How often TTLs in the Data panel are updated. */
const TTL_REFRESH_INTERVAL_MS = 1000;

export class ConsoleClients {
  readonly #engine: Engine;
  readonly #data: ConsoleData;
  readonly #listener: ConsoleListener;
  readonly #sessions = new Map<number, Session>();
  readonly #idleCallbacks: (() => void)[] = [];
  readonly #clock = new RealWorld();
  #lastTickAtMs = this.#clock.monotonicMs();
  #refreshedAtMs = this.#lastTickAtMs;
  /** Whether the Data panel is out of date: there was a write, or it shows a TTL. */
  #isDataPanelStale = true;
  #isOpen = true;

  /** @param data the data that the clients work on; `close()` also closes its engine */
  constructor(data: ConsoleData, listener: ConsoleListener) {
    this.#engine = data.engine;
    this.#data = data;
    this.#listener = listener;
    // The manual clock can't advance while a script runs, so its time slices would be too long for Stop.
    const { world } = this.#engine.core;
    const offsetMs = world.monotonicMs() - this.#clock.monotonicMs();
    world.monotonicMs = () => this.#clock.monotonicMs() + offsetMs;
    this.#engine.on('effect', () => {
      this.#isDataPanelStale = true;
    });
    this.#tick();
  }

  /** Splits a line into arguments as redis-cli does, and runs the command. */
  runLine(client: number, line: string): void {
    const { core } = this.#engine;
    const args = splitArguments(fromText(line));
    if (args === undefined) this.#onReply(client, 'Invalid argument(s)', false);
    else if (args[0]?.toLowerCase() === 'help')
      this.#onReply(client, formatHelp(args.slice(1).map(toText)), false);
    else if (args.length > 0)
      this.#send(client, (session) => core.executor.execute(session, core.commands.find(args[0]!), args));
  }

  /** Runs the editor's script from this client, with EVAL or FCALL. */
  runScript(client: number, input: Input): void {
    this.#send(client, (session) => sendScript(this.#engine.core, session, input));
  }

  #send(client: number, execute: (session: Session) => Reply | undefined): void {
    this.#advanceClock();
    try {
      const session = this.#sessionOf(client);
      const reply = execute(session);
      this.#onReply(client, reply === undefined ? '' : formatCliReply(reply, session), reply === undefined);
    } catch (error) {
      // A command throws if it needs something that browsers lack, such as a socket.
      this.#onReply(
        client,
        `(error) ${error instanceof ErrorReply ? error.text : (error as Error).message}`,
        false,
      );
    }
    this.#refresh();
  }

  #onReply(client: number, text: string, isWaiting: boolean): void {
    if (this.#isOpen) this.#listener.onOutput(client, text, isWaiting);
  }

  #refresh(): void {
    this.#refreshedAtMs = this.#lastTickAtMs;
    if (!this.#isDataPanelStale || this.#engine.core.executor.busyScripts.isActive) return;
    const data = this.#data.listKeys();
    this.#isDataPanelStale = data.keys.some(({ ttlMs }) => ttlMs !== undefined);
    this.#listener.onDataChanged(data);
  }

  /** Calls back as soon as no client's script is running. */
  whenIdle(callback: () => void): void {
    this.#idleCallbacks.push(callback);
    this.#engine.core.executor.busyScripts.runWhenIdle(() => this.#reportIdle());
  }

  #reportIdle(): void {
    for (const callback of this.#idleCallbacks.splice(0)) callback();
  }

  /** Ends a client's script with an error. Unlike SCRIPT KILL, this also works after the script has written. */
  stopScript(): void {
    this.#engine.core.executor.busyScripts.script?.stop('You stopped the script.');
    // Passing on the script's writes may take longer than the page waits for a stop.
    this.#reportIdle();
  }

  close(): void {
    this.#isOpen = false;
    this.#reportIdle();
    void this.#engine.close();
  }

  #sessionOf(client: number): Session {
    const known = this.#sessions.get(client);
    if (known !== undefined) return known;
    const tell = (reply: Reply): void => this.#onReply(client, formatCliReply(reply, session), false);
    const session: Session = openCallerSession(
      this.#engine.core,
      {
        ...SILENT_PEER,
        push: tell,
        answer: tell,
        close: () => {
          this.#sessions.delete(client);
          this.#onReply(client, 'The server has closed the connection.', false);
        },
        describe: () => ({
          addr: `client:${client}`,
          laddr: 'page',
          fd: client,
          inputBytes: 0,
          outputBytes: 0,
        }),
      },
      this.#data.context,
    );
    this.#sessions.set(client, session);
    return session;
  }

  #tick(): void {
    if (!this.#isOpen) return;
    this.#advanceClock();
    if (this.#lastTickAtMs - this.#refreshedAtMs >= TTL_REFRESH_INTERVAL_MS) this.#refresh();
    realSetTimeout(() => this.#tick(), CLOCK_TICK_INTERVAL_MS);
  }

  #advanceClock(): void {
    const nowMs = this.#clock.monotonicMs();
    const passedMs = Math.floor(nowMs - this.#lastTickAtMs);
    this.#lastTickAtMs += passedMs;
    if (passedMs > 0) this.#engine.clock.advance(passedMs);
  }
}

/** Formats a reply as redis-cli does. One command can have several replies, such as SUBSCRIBE with two channels. */
function formatCliReply(reply: Reply, { resp }: Session): string {
  const replies = reply instanceof ReplySequence ? reply.replies : [reply];
  return replies.map((each) => formatReceivedReply(each, resp)).join('\n');
}
