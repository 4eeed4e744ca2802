/**
 * Adapts an embedded engine to `Instance`. Scripts run synchronously, without a promise or a socket, unless a fault or a
 * latency makes them wait.
 *
 * The engine may come from another copy of this package, so its objects are never checked with `instanceof`. For the
 * same reason, its `core` is typed as `object`: the ESM and CommonJS typings each declare their own `Core`, and an
 * application may use both. Released versions use the same members of `core`, so those must keep their names.
 */
import { fromText, toText } from '../base/bytes.ts';
import { CommandError } from '../base/plain/command-error.ts';
import type { CommandArgument, Plain } from '../base/plain/plain-reply.ts';
import type { Push, Reply } from '../base/reply.ts';
import type { Peer } from '../embedded/core/client/session.ts';
import type { Core } from '../embedded/core/core.ts';
import type { DirectConnection, EngineConnection } from '../embedded/engine/direct-connection.ts';
import { createServerQueries } from './appendfsync.ts';
import type { Send } from './direct-command.ts';
import type { Instance, Script, Unsubscribe } from './instance.ts';
import { stringsToBuffers, toRawCommand } from './transport/raw.ts';
import { type Operands, ScriptCall, type ScriptCommand, type Transport } from './transport/sender.ts';
import { type AofConnection, createEvaluateOnDisk } from './wait-aof.ts';

/**
 * The part of an `Engine` that the locks use. Locks on an engine only exclude callers that use the same engine,
 * directly or through the port on which it listens.
 */
export interface EmbeddedEngine {
  /** @deprecated This is internal to tidelock. Pass an `Engine` instead of building such an object. */
  readonly core?: object;
  /** @internal */
  whenResponsive?(): Promise<void> | undefined;
  /** Engines before version 0.8 lack this method. */
  connect?(): EngineConnection;
  call?(...args: string[]): unknown;
  evalsha(sha1: string, keys: readonly CommandArgument[], args: readonly CommandArgument[]): Plain<string>;
  eval(source: string, keys: readonly CommandArgument[], args: readonly CommandArgument[]): Plain<string>;
}

export type Connection = DirectConnection<EmbeddedEngine>;

export function isEngineConnection(client: object): client is Connection {
  return typeof (client as Partial<Connection> | null)?.isOnOldMaster === 'boolean';
}

/** Returns the engine of a connection from `engine.connect()`, and any other client as it is. */
export function unwrapConnection(client: unknown): unknown {
  return isEngineConnection(Object(client)) ? (client as Connection).engine : client;
}

/** Adapts a connection from `engine.connect()`, which all the faults of its engine affect. */
export function connectionInstance(connection: Connection, name: string): Instance {
  const { engine } = connection;
  const withTimeout = <Result>(request: () => Promise<Result>): Promise<Result> => {
    const mustTimeOut = connection.isHeldUp && 'advance' in connection.getCore().world;
    const reply = request();
    if (!mustTimeOut) return reply;
    // The caller's timeout would only fire once the test advances the clock, so `tryAcquire` and `release` would hang.
    // As after any timeout, the request still runs when the engine resumes.
    reply.catch(() => {});
    return Promise.reject(
      new Error(
        'the request timed out, because the engine is stalled or paused, or the connection is half-open',
      ),
    );
  };
  const send = (request: readonly CommandArgument[]) => withTimeout(() => connection.send(request));
  return {
    name,
    evaluate: (script, keys, args) =>
      connection.isImmediate
        ? evaluateInEngine(engine, script, keys, args)
        : send(evalRequest(script, keys, args)),
    subscribe: async (channel, onMessage, onLost) => {
      const deliver = (message: string) => connection.deliver(() => onMessage(message));
      const stopMessages = subscribe(connection.getCore(), channel, deliver);
      const stopWatching = connection.on('close', () => {
        unsubscribe();
        onLost?.();
      });
      const unsubscribe = () => {
        stopWatching();
        stopMessages();
      };
      return unsubscribe;
    },
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: async (use) => {
        const request = () => withSession(connection.getCore(), use);
        // The connections of version 0.8 lack `transmit`.
        return withTimeout(() => connection.transmit?.(request) ?? request());
      },
      onLost: (callback) => connection.on('close', callback),
    }),
    ...createServerQueries(async (args) => (connection.isImmediate ? engine.call?.(...args) : send(args))),
    // Deferred, because the caller is still handling the replica's error.
    leaveReplica: () => void Promise.resolve().then(() => connection.isOnOldMaster && connection.reconnect()),
    isClosed: () => connection.isClosed,
    isReconnecting: () => !connection.isConnected && !connection.isClosed,
  };
}

/** Adapts an engine without a connection: one from an older version, or one whose network the lab simulates. */
export function engineInstance(engine: EmbeddedEngine, name: string): Instance {
  const core = engine.core as Core;
  return {
    name,
    evaluate: (script, keys, args) => evaluateInEngine(engine, script, keys, args),
    subscribe: (channel, onMessage) => Promise.resolve(subscribe(core, channel, onMessage)),
    evaluateOnDisk: createEvaluateOnDisk({
      withConnection: (use) => withSession(core, use),
      onLost: () => {},
    }),
    ...createServerQueries(async (args) => engine.call?.(...args)),
  };
}

function evaluateInEngine(
  engine: EmbeddedEngine,
  script: Script,
  keys: readonly string[],
  args: readonly string[],
): unknown {
  return runInEngine(engine, new ScriptCall(script, keys, args));
}

export function engineTransport(engine: EmbeddedEngine): Transport {
  return {
    send: async (...command) => whenResponsive(engine, () => callEngine(engine, ...command)),
    sendCall: async (call) => whenResponsive(engine, () => runInEngine(engine, call)),
    connectionFor: () => engine,
  };
}

function runInEngine(engine: EmbeddedEngine, call: ScriptCall): unknown {
  return call.runSync((command, target) => callEngine(engine, command, target, call));
}

function callEngine(
  engine: EmbeddedEngine & { callBuffer?: EmbeddedEngine['call'] },
  command: ScriptCommand,
  target: string,
  operands: Operands,
): unknown {
  const { keys, args, wantsBuffers } = operands;
  if (wantsBuffers) return stringsToBuffers(engine.callBuffer?.(...toRawCommand(command, target, operands)));
  if (command === 'FCALL') return engine.call?.(...toRawCommand(command, target, operands));
  return command === 'EVAL' ? engine.eval(target, keys, args) : engine.evalsha(target, keys, args);
}

/** Makes a synchronous call on an engine, but first waits while the engine is stalled or paused. */
export function whenResponsive<Result>(
  engine: Pick<EmbeddedEngine, 'whenResponsive'>,
  call: () => Result,
): Result | Promise<Result> {
  return engine.whenResponsive?.()?.then(call) ?? call();
}

/** Uses EVAL, because a retry after NOSCRIPT would let later requests overtake this one. */
function evalRequest<Arg>({ source }: Script, keys: readonly Arg[], args: readonly Arg[]): (string | Arg)[] {
  return ['EVAL', source, String(keys.length), ...keys, ...args];
}

/** Discards all output. It repeats the engine's `SYNCHRONOUS_PEER`, so that the locks load none of the engine's code. */
const IN_PROCESS_PEER: Peer = {
  push: () => {},
  answer: () => {},
  close: () => {},
  describe: () => ({ addr: 'in-process', laddr: 'in-process', fd: -1, inputBytes: 0, outputBytes: 0 }),
};

/** Opens a temporary session that can block, which WAITAOF needs. */
async function withSession<T>(core: Core, use: (connection: AofConnection) => Promise<T>): Promise<T> {
  let answer = (_: Reply) => {};
  let fail = (_: Error) => {};
  const session = core.clients.open({
    ...IN_PROCESS_PEER,
    answer: (reply) => answer(reply),
    close: () => fail(new Error('the engine has closed the connection')),
  });
  const waitForReply = () => new Promise<Reply>((resolve, reject) => ([answer, fail] = [resolve, reject]));
  const send: Send = async (args) => {
    const argv = args.map(fromText);
    const reply = core.executor.execute(session, core.commands.find(argv[0]!), argv);
    const problem = core.logSync.beforeReplies?.();
    const result = problem ?? reply ?? (await waitForReply());
    const loss = core.replyLoss?.intercept(session, argv, result);
    if (loss !== undefined) throw loss;
    return decodeReply(result);
  };
  try {
    return await use({
      send,
      evaluate: (script, keys, args) => send(evalRequest(script, keys, args)),
    });
  } finally {
    core.clients.close(session);
  }
}

/**
 * Decodes the replies of lock scripts, WAITAOF, INFO and CONFIG GET. The engine's own converter would add its heap
 * accounting, with `node:v8` and `node:vm`, to every application that takes a lock.
 * @throws CommandError if the reply is an error
 */
function decodeReply(reply: Reply): unknown {
  if (typeof reply === 'string') return toText(reply);
  if (typeof reply !== 'object' || reply === null) return reply;
  if (!('kind' in reply)) return reply.map(decodeReply);
  if (reply.kind === 'error') throw new CommandError(reply);
  if (reply.kind === 'map') return decodeReply(reply.flat);
  return reply.kind === 'status' || reply.kind === 'verbatim' ? toText(reply.text) : reply;
}

/** The index of the payload in a pub/sub push `[message, channel, payload]`. */
const PAYLOAD_INDEX = 2;

function subscribe(core: Core, channel: string, onMessage: (message: string) => void): Unsubscribe {
  const session = core.clients.open({
    ...IN_PROCESS_PEER,
    push: (reply) => {
      const text = isPush(reply) ? reply.items[PAYLOAD_INDEX] : undefined;
      if (typeof text === 'string') onMessage(toText(text));
    },
  });
  core.pubsub.subscribe(session, fromText(channel));
  return () => core.clients.close(session);
}

/**
 * Whether a reply is a pub/sub message. Checking for `items` is enough, because a subscribed session receives no other
 * reply with that property.
 */
function isPush(reply: Reply): reply is Push {
  return typeof reply === 'object' && reply !== null && 'items' in reply;
}
