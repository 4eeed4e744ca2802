/** `tidelock serve` opens new ports at runtime when CONFIG SET asks for them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { expect, it } from 'vitest';
import { type Directive, parseDirective } from '../../../src/cli/serve/config-file.ts';
import { listen } from '../../../src/cli/serve/listen.ts';
import { settingsOf } from '../../../src/cli/serve/setting.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { CERTIFICATE, PRIVATE_KEY } from '../../support/cli/certificate.ts';
import { localSocketPath } from '../../support/platform.ts';
import { freePort } from '../../support/redis/guarded-server.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { RawConnection } from '../../support/wire/raw-connection.ts';

const dir = createTemporaryDirectory();

/** Returns the name in the certificate of the TLS server at a port, or undefined if nothing answers. */
function certificateNameAt(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ port, host: '127.0.0.1', ca: CERTIFICATE, servername: 'localhost' }, () => {
      resolve(String(socket.getPeerCertificate().subject.CN));
      socket.destroy();
    });
    socket.once('error', () => resolve(undefined));
  });
}

it('CONFIG SET tls-port opens a TLS port once certificates are set, and can close it again', async () => {
  const [cert, key] = [join(dir, 'cert.pem'), join(dir, 'key.pem')];
  writeFileSync(cert, CERTIFICATE);
  writeFileSync(key, PRIVATE_KEY);
  const path = localSocketPath('listen');
  const engine = new Engine();
  const lines: string[] = [];
  engine.on('log', ({ message }) => lines.push(message));
  const lineOf = (text: string): Directive => parseDirective(text, 'redis.conf:1') as Directive;
  await listen(engine, settingsOf(['port 0', `unixsocket ${path}`].map(lineOf)));
  const client = await RawConnection.connect(path);
  const set = (...assignments: string[]): Promise<string> => client.call('CONFIG', 'SET', ...assignments);
  const port = String(await freePort());

  // Without certificates, redis-server replies with the same error.
  expect(await set('tls-port', port)).toBe(
    "-ERR CONFIG SET failed (possibly related to argument 'tls-port') - Unable to update TLS configuration. Check server logs.\r\n",
  );
  expect(lines).toEqual(['--tls-port requires --tls-cert-file and --tls-key-file']);
  const secured = ['tls-port', port, 'tls-cert-file', cert, 'tls-key-file', key, 'tls-auth-clients', 'no'];
  expect(await set(...secured)).toBe('+OK\r\n');
  expect(await certificateNameAt(Number(port))).toBe('localhost');
  expect(await set('tls-port', '0')).toBe('+OK\r\n');
  expect(await certificateNameAt(Number(port))).toBeUndefined();

  expect(await set('port', port)).toBe('+OK\r\n');
  const other = await RawConnection.connect(Number(port));
  expect(await other.call('CONFIG', 'GET', 'port')).toContain(port);
  other.close();
  client.close();
  await engine.close();
});
