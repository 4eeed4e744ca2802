/** `tidelock eval` with `rediss://`, against our own server behind TLS on loopback. */
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { CERTIFICATE, PRIVATE_KEY } from '../../support/cli/certificate.ts';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const directory = createTemporaryDirectory();
const cacert = join(directory, 'localhost.pem');
const engine = new Engine({ password: 'hunter22' });
const secure = createServer({ cert: CERTIFICATE, key: PRIVATE_KEY });
let tidelock: CommandLine;
let port: number;

beforeAll(async () => {
  writeFileSync(cacert, `\ufeff${CERTIFICATE.replaceAll('\n', '\r\n')}`);
  tidelock = await buildCommandLine();
  const plain = await engine.listen();
  secure.on('secureConnection', (socket) => {
    const inner = connect(plain.port, '127.0.0.1');
    socket.pipe(inner).pipe(socket);
    for (const each of [socket, inner]) each.on('error', () => each.destroy());
  });
  await new Promise<void>((resolve) => secure.listen(0, '127.0.0.1', resolve));
  port = (secure.address() as AddressInfo).port;
});
afterAll(async () => {
  secure.close();
  await engine.close();
});

const SCRIPT = "return redis.call('PING')";
const run = (host: string, ...options: string[]) =>
  tidelock.run(['eval', '--url', `rediss://${host}:${port}`, ...options, '-'], SCRIPT, {
    REDISCLI_AUTH: 'hunter22',
  });

describe('tidelock eval over TLS', () => {
  it.concurrent.each([
    ['trusts the certificate given with --cacert', 'localhost', '--cacert', cacert],
    ['verifies the host name given with --sni', '127.0.0.1', '--cacert', cacert, '--sni', 'localhost'],
    ['trusts any certificate with --insecure', '127.0.0.1', '--insecure'],
  ])('%s', async (_title, host, ...options) => {
    expect(await run(host, ...options)).toEqual({ code: 0, stdout: 'PONG\n', stderr: '' });
  });

  it.concurrent.each([
    [
      'an unknown certificate',
      'localhost',
      [],
      /self-signed certificate.* \(pass its certificate with --cacert/,
    ],
    [
      'a certificate for another host',
      '127.0.0.1',
      ['--cacert', cacert],
      /pass the host name from the certificate with --sni/,
    ],
    ["a --cacert file that doesn't exist", 'localhost', ['--cacert', '/none.pem'], /cannot read the CA cert/],
  ])('rejects %s, with advice on what to do', async (_title, host, options, text) => {
    const { code, stdout, stderr } = await run(host, ...options);
    expect([code, stdout, stderr]).toEqual([1, '', expect.stringMatching(text)]);
  });
});
