/** Opens sessions on an engine's core, for subscriptions and for commands that block. */
import { fromText, toText } from '../../base/bytes.ts';
import { CommandError } from '../../base/plain/command-error.ts';
import type { Push, Reply } from '../../base/reply.ts';
import type { Peer } from '../../embedded/core/client/session.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Send } from '../direct-command.ts';
import type { Unsubscribe } from '../instance.ts';
import type { AofConnection } from '../wait-aof.ts';
import { evalRequest } from './transport.ts';

/** Discards all output. It repeats the engine's `SYNCHRONOUS_PEER`, so that the locks load none of the engine's code. */
const IN_PROCESS_PEER: Peer = {
  push: () => {},
  answer: () => {},
  close: () => {},
  describe: () => ({ addr: 'in-process', laddr: 'in-process', fd: -1, inputBytes: 0, outputBytes: 0 }),
};

/** Opens a temporary session that can block, which WAITAOF needs. */
export async function withSession<T>(core: Core, use: (connection: AofConnection) => Promise<T>): Promise<T> {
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

export function subscribe(core: Core, channel: string, onMessage: (message: string) => void): Unsubscribe {
  const session = core.clients.open({
    ...IN_PROCESS_PEER,
    push: (reply) => {
      // Only pub/sub messages have `items`, among the replies that a subscribed session receives.
      const text = (reply as Partial<Push> | null)?.items?.[PAYLOAD_INDEX];
      if (typeof text === 'string') onMessage(toText(text));
    },
  });
  core.pubsub.subscribe(session, fromText(channel));
  return () => core.clients.close(session);
}
