/** Names a cluster in messages after its first startup node, which the clients accept as an address, a URL or a port. */

export function nameCluster(node: unknown): string | undefined {
  if (typeof node === 'number') return nameCluster({ port: node });
  // A URL can contain a password.
  const url = typeof node === 'string' ? URL.parse(node.includes('//') ? node : `redis://${node}`) : null;
  const { hostname, host, port } = Object(url ?? node);
  return (hostname ?? host ?? port)
    ? `cluster:${hostname ?? host ?? 'localhost'}:${port || 6379}`
    : undefined;
}
