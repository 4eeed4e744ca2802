/** Converts the `tls-*` settings of redis.conf to options for Node's TLS server. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SecureVersion, TlsOptions } from 'node:tls';
import { describeSystemError } from '../../base/system-error.ts';
import type { Core } from '../core/core.ts';
import { findParameter, formatParameter, type Parameter } from '../core/parameter/parameter.ts';
import { pathOf } from './setting-path.ts';

/**
 * Builds the options for Node's TLS server from the `tls-*` settings, and reads the files that they name.
 * @throws Error that says which file is missing or cannot be read
 */
export function tlsOptionsOf({ config }: Core): TlsOptions {
  const text = (name: string): string => formatParameter(config, findParameter(`tls-${name}`) as Parameter);
  const path = (name: string): string => pathOf(text(name), config);
  const file = (name: string): Buffer | undefined =>
    text(name) === '' ? undefined : readTlsFile(name, path(name));
  const [cert, key] = [file('cert-file'), file('key-file')];
  if (cert === undefined || key === undefined)
    throw new Error('--tls-port requires --tls-cert-file and --tls-key-file');
  const authorities = [file('ca-cert-file') ?? [], ...readFilesIn(path('ca-cert-dir'))].flat();
  const clients = text('auth-clients');
  if (clients !== 'no' && authorities.length === 0)
    throw new Error(
      '--tls-port requires client certificates by default: pass their CA with --tls-ca-cert-file, or turn this off with --tls-auth-clients no',
    );
  const dhparam = file('dh-params-file');
  const ciphers = [text('ciphersuites'), text('ciphers')].filter((each) => each !== '').join(':');
  return {
    cert,
    key,
    ...(text('key-file-pass') !== '' && { passphrase: text('key-file-pass') }),
    ...(authorities.length > 0 && { ca: authorities }),
    requestCert: clients !== 'no',
    rejectUnauthorized: clients === 'yes',
    ...(ciphers !== '' && { ciphers }),
    ...(dhparam !== undefined && { dhparam }),
    honorCipherOrder: text('prefer-server-ciphers') === 'yes',
    ...parseTlsVersions(text('protocols')),
  };
}

/** Converts a list such as `TLSv1.2 TLSv1.3` to a minimum and a maximum version. */
function parseTlsVersions(protocols: string): Pick<TlsOptions, 'minVersion' | 'maxVersion'> {
  const versions = protocols
    .split(/\s+/)
    .filter((each) => each !== '')
    .sort();
  const unknown = versions.find((each) => !/^TLSv1(\.[123])?$/.test(each));
  if (unknown !== undefined) throw new Error(`--tls-protocols ${protocols}: unknown protocol ${unknown}`);
  if (versions.length === 0) return {};
  return { minVersion: versions[0] as SecureVersion, maxVersion: versions.at(-1) as SecureVersion };
}

function readFilesIn(directory: string): readonly Buffer[] {
  return directory === ''
    ? []
    : readdirSync(directory).map((name) => readTlsFile('ca-cert-dir', join(directory, name)));
}

function readTlsFile(name: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new Error(`--tls-${name} ${path}: ${describeSystemError(error)}`);
  }
}
