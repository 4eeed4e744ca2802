/** `tidelock serve --replicaof`, with TLS to a master that asks for a certificate. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { CERTIFICATE, PRIVATE_KEY } from '../../support/cli/certificate.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

let tidelock: CommandLine;
const dir = createTemporaryDirectory();
const [certificate, key] = [join(dir, 'cert.pem'), join(dir, 'key.pem')];
const TLS = ['--tls-cert-file', certificate, '--tls-key-file', key, '--tls-ca-cert-file', certificate];
beforeAll(async () => {
  writeFileSync(certificate, CERTIFICATE);
  writeFileSync(key, PRIVATE_KEY);
  tidelock = await buildCommandLine();
});

/** Starts a server, and returns a client and a function that stops it. */
async function serve(...options: readonly string[]) {
  const server = tidelock.start(['serve', '--port', String(await freePort()), ...options]);
  const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
  const client = await RawConnection.connect(Number(port));
  const end = async (): Promise<void> => {
    client.close();
    server.process.kill('SIGTERM');
    await server.waitForExit();
  };
  return { client, end };
}

it('replicates a master over TLS from startup', async () => {
  const tlsPort = await freePort();
  const master = await serve('--tls-port', String(tlsPort), ...TLS);
  await master.client.call('SET', 'k', 'v');
  const replica = await serve(
    '--replicaof',
    '127.0.0.1',
    String(tlsPort),
    '--tls-replication',
    'yes',
    ...TLS,
  );
  await until('the data', async () => (await replica.client.call('GET', 'k')) === '$1\r\nv\r\n');
  expect(await replica.client.call('CONFIG', 'GET', 'replicaof')).toContain(`127.0.0.1 ${tlsPort}`);
  await Promise.all([replica.end(), master.end()]);
});

it('rejects a --replicaof address without a port', async () => {
  const { code, stderr } = await tidelock
    .start(['serve', '--port', '0', '--replicaof', 'somewhere'])
    .waitForExit();
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining("--replicaof 'somewhere': expected the master's host and port"),
  ]);
});
