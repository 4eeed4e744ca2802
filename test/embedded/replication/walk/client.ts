/** One interface for talking to a server over a socket, and to an engine in this process. */
import type { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { fieldsOf } from '../../../support/replication/engines.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';
import { parseFrame, type RespNode } from '../../../support/wire/resp-frame.ts';
import type { Request } from '../../persistence/propagation/requests.ts';
import { WAIT_LIMIT_MS } from './clock.ts';

export interface Client {
  /** Returns the raw replies. A request that blocks in process, or whose connection closes, gets NO_REPLY. */
  send(requests: readonly Request[]): Promise<readonly string[]>;
  close(): void;
}

export interface WalkNode {
  readonly name: string;
  /** The ports under which its replicas may know it. */
  readonly ports: readonly number[];
  connect(): Promise<Client>;
}

export const NO_REPLY = '';

export async function connectOverSocket(port: number): Promise<Client> {
  const connection = await RawConnection.connect(port, WAIT_LIMIT_MS);
  return {
    send: (requests) =>
      connection.pipeline(requests).catch((error: unknown) => {
        if (!connection.isClosed) throw error;
        return requests.map(() => NO_REPLY);
      }),
    close: () => connection.close(),
  };
}

/** Like `engine.call`, this client is never redirected to another cluster node. */
export async function connectInProcess(engine: Engine): Promise<Client> {
  const { core } = engine;
  const connection = new EngineConnection(engine);
  const { session } = connection;
  session.routing = undefined;
  session.refreshGuardFlags();
  return {
    send: async (requests) =>
      requests.map((request) => (session.isWaiting || core.isClosed ? NO_REPLY : connection.call(request))),
    close: () => core.clients.close(session),
  };
}

export type Value = string | null | readonly Value[];

/** Converts a RESP2 reply. Errors keep their minus sign. */
export function decodeReply(raw: string): Value {
  const convert = (node: RespNode): Value => {
    if (node.kind === 'bulk') return node.body;
    if (node.kind === 'aggregate') return node.items.map(convert);
    return /^[$*]-1$/.test(node.head) ? null : node.head.replace(/^[+:]/, '');
  };
  return convert(parseFrame(raw));
}

export async function withClient<Result>(node: WalkNode, use: (client: Client) => Promise<Result>) {
  const client = await node.connect();
  return use(client).finally(() => client.close());
}

/** Sends one request on a new connection, and returns the raw reply. */
export async function call(node: WalkNode, ...request: (string | number)[]): Promise<string> {
  const [reply = NO_REPLY] = await withClient(node, (client) => client.send([request.map(String)]));
  return reply;
}

export type Info = Readonly<Record<string, string | undefined>>;

export async function readInfo(node: WalkNode, section = 'replication'): Promise<Info> {
  return fieldsOf(await call(node, 'INFO', section));
}
