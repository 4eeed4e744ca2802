/** Deno only has its default ciphers in node:tls, which is also where an application can change them. */
import tls from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { readReplicaTlsOptions } from '../../../../src/embedded/network/settings/tls-options.ts';
import { Engine } from '../../../../src/index.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

it.each([
  ['tls-ciphers', 'AES128-SHA', 'TLS_AES_256_GCM_SHA384:AES128-SHA'],
  ['tls-ciphersuites', 'TLS_AES_128_GCM_SHA256', 'TLS_AES_128_GCM_SHA256:AES256-SHA'],
])('completes %s from tls.DEFAULT_CIPHERS', (name, value, ciphers) => {
  const { DEFAULT_CIPHERS } = tls;
  onTestFinished(() => void Object.assign(tls, { DEFAULT_CIPHERS }));
  tls.DEFAULT_CIPHERS = 'TLS_AES_256_GCM_SHA384:AES256-SHA';
  const engine = new Engine();
  engine.call('CONFIG', 'SET', name, value, 'tls-ca-cert-dir', createTemporaryDirectory());
  expect(readReplicaTlsOptions(engine.core.config)).toMatchObject({ ciphers });
});

it('refuses to replicate without a CA, instead of trusting the public ones', () => {
  expect(() => readReplicaTlsOptions(new Engine().core.config)).toThrow('tls-replication requires the CA');
});
