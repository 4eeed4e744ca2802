/**
 * Sends the same requests to a real cluster and to tidelock's. Values that always differ are normalised before the
 * replies are compared: ids become `<id 0>` and ports `<port 0>`, numbered by node.
 */
import { expect } from 'vitest';
import { RawConnection } from '../redis/oracle.ts';

/** The target node, then the arguments. `<id 1>` and `<port 1>` are placeholders for a node's id and port. */
export type ClusterRequest = readonly [node: number, ...words: string[]];

interface NodeIdentities {
  readonly ids: readonly string[];
  readonly ports: readonly number[];
}

const ID_LENGTH = 40;

export class ClusterConnections {
  readonly #connections: readonly RawConnection[];
  readonly #identities: NodeIdentities;

  private constructor(connections: readonly RawConnection[], names: NodeIdentities) {
    this.#connections = connections;
    this.#identities = names;
  }

  /** Opens one connection to each node. */
  static async connect(ports: readonly number[]): Promise<ClusterConnections> {
    const connections = await Promise.all(ports.map((port) => RawConnection.connect(port)));
    const replies = await Promise.all(connections.map((connection) => connection.call('CLUSTER', 'MYID')));
    const ids = replies.map((reply) => /[0-9a-f]{40}/.exec(reply)?.[0] ?? '');
    return new ClusterConnections(connections, { ids, ports });
  }

  /** Returns the raw reply, with ids and ports normalised. */
  async call([node, ...args]: ClusterRequest): Promise<string> {
    const connection = this.#connections[node];
    if (connection === undefined) throw new Error(`there is no node ${node}`);
    return this.maskIdsAndPorts(await connection.call(...args.map((arg) => this.#fillPlaceholders(arg))));
  }

  /** Opens another connection to a node. */
  open(node: number): Promise<RawConnection> {
    return RawConnection.connect(this.#identities.ports[node] ?? 0);
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  #fillPlaceholders(arg: string): string {
    return arg
      .replace(/<id (\d+)>/g, (_, index) => this.#identities.ids[Number(index)] ?? '')
      .replace(/<port (\d+)>/g, (_, index) => String(this.#identities.ports[Number(index)]));
  }

  /** Replaces the ids and ports in a reply with placeholders. */
  maskIdsAndPorts(reply: string): string {
    let text = reply;
    for (const [index, id] of this.#identities.ids.entries()) text = text.replaceAll(id, idName(index));
    for (const [index, port] of this.#identities.ports.entries())
      text = text.replaceAll(`:${port}`, `:<port ${index}>`);
    return text.replace(/@\d+/g, '@<bus port>');
  }
}

function idName(index: number): string {
  return `<id ${index}>`.padEnd(ID_LENGTH);
}

/** Sends each request to both sides and compares the replies. */
export async function compareClusters(
  { ours, theirs }: { readonly ours: ClusterConnections; readonly theirs: ClusterConnections },
  requests: readonly ClusterRequest[],
): Promise<void> {
  for (const request of requests) {
    const expected = await theirs.call(request);
    expect(await ours.call(request), request.join(' ')).toEqual(expected);
  }
}
