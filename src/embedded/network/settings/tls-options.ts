/** Converts the `tls-*` settings of redis.conf to Node's options, for the TLS port and for a replica's link. */
import { constants } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import tls, { type ConnectionOptions, type SecureContextOptions, type TlsOptions } from 'node:tls';
import { bytes, toText } from '../../../base/bytes.ts';
import { describeSystemError } from '../../../base/system-error.ts';
import type { Config } from '../../core/parameter/config.ts';
import { findParameter, formatParameter, type Parameter } from '../../core/parameter/parameter.ts';
import { pathOf } from './setting-path.ts';

/** The protocol versions, oldest first, each with OpenSSL's flag that disables it. */
const TLS_VERSIONS = [
  { name: 'TLSv1', flag: 'SSL_OP_NO_TLSv1' },
  { name: 'TLSv1.1', flag: 'SSL_OP_NO_TLSv1_1' },
  { name: 'TLSv1.2', flag: 'SSL_OP_NO_TLSv1_2' },
  { name: 'TLSv1.3', flag: 'SSL_OP_NO_TLSv1_3' },
] as const;

/** @throws Error that says which file is missing or cannot be read */
export function readServerTlsOptions(config: Config): TlsOptions {
  const context = readContextOptions(config, '');
  if (context.cert === undefined || context.key === undefined)
    throw new Error('--tls-port requires --tls-cert-file and --tls-key-file');
  const clients = getTlsSetting(config, 'auth-clients');
  if (clients !== 'no' && context.ca === undefined)
    throw new Error(
      '--tls-port requires client certificates by default: pass their CA with --tls-ca-cert-file, or turn this off with --tls-auth-clients no',
    );
  return {
    ...context,
    requestCert: clients !== 'no',
    // For `optional`, the connection acceptor checks the certificate.
    rejectUnauthorized: clients === 'yes',
    dhparam: readFileSetting(config, 'dh-params-file'),
    honorCipherOrder: getTlsSetting(config, 'prefer-server-ciphers') === 'yes',
  };
}

/**
 * Like redis-server, a replica verifies who signed the master's certificate, but not its host name.
 * @throws Error if no CA is set, or that says which file cannot be read
 */
export function readReplicaTlsOptions(config: Config): ConnectionOptions {
  checkReplicaAuthorities(config);
  return { ...readContextOptions(config, 'client-'), checkServerIdentity: () => undefined };
}

/** @throws Error if no CA is set, because Node would then accept a master with any publicly trusted certificate */
export function checkReplicaAuthorities(config: Config): void {
  if (getTlsSetting(config, 'ca-cert-file') === '' && getTlsSetting(config, 'ca-cert-dir') === '')
    throw new Error(
      "tls-replication requires the CA that signed the master's certificate: set tls-ca-cert-file or tls-ca-cert-dir",
    );
}

/** @param prefix selects the preferred certificate and key. The server's are used if those aren't set */
function readContextOptions(config: Config, prefix: '' | 'client-'): SecureContextOptions {
  const text = (name: string): string => getTlsSetting(config, name);
  const choose = (name: string): string => (text(prefix + name) === '' ? name : prefix + name);
  const keySetting = choose('key-file');
  return {
    cert: readFileSetting(config, choose('cert-file')),
    key: readFileSetting(config, keySetting),
    passphrase: text(`${keySetting}-pass`) || undefined,
    ca: readAuthorities(config),
    ...joinCiphers(text('ciphersuites'), text('ciphers')),
    ...parseTlsVersions(text('protocols')),
  };
}

/**
 * Redis has independent lists for TLS 1.3 (`suites`) and for older versions (`ciphers`). Node takes one list, and turns
 * the older versions off if it contains nothing for them. So a list that isn't set gets its part of Node's default.
 */
function joinCiphers(suites: string, ciphers: string): SecureContextOptions {
  if (suites === '' && ciphers === '') return {};
  const defaults = tls.DEFAULT_CIPHERS.split(':');
  const isSuite = (name: string): boolean => /^!?TLS_/.test(name);
  const lists = [suites || defaults.filter(isSuite), ciphers || defaults.filter((name) => !isSuite(name))];
  return { ciphers: lists.flat().join(':') };
}

/** Converts a list such as `TLSv1.2 TLSv1.3` to a range, and disables the versions in it that aren't listed. */
function parseTlsVersions(protocols: string): SecureContextOptions {
  const listed = (protocols.match(/\S+/g) ?? []).map((word) => {
    const version = TLS_VERSIONS.find(({ name }) => name.toLowerCase() === word.toLowerCase());
    if (version === undefined) throw new Error(`--tls-protocols ${protocols}: unknown protocol ${word}`);
    return version.name;
  });
  if (listed.length === 0) return {};
  listed.sort();
  const disabled = TLS_VERSIONS.filter(({ name }) => !listed.includes(name));
  const secureOptions = disabled.reduce((flags, { flag }) => flags | constants[flag], 0);
  return { minVersion: listed[0], maxVersion: listed.at(-1), secureOptions };
}

/** Returns undefined only if no CA is set, because Node then trusts the public ones. */
function readAuthorities(config: Config): Buffer[] | undefined {
  const file = readFileSetting(config, 'ca-cert-file');
  const directory = pathOf(getTlsSetting(config, 'ca-cert-dir'), config);
  if (directory === '') return file && [file];
  const inDirectory = readdirSync(directory)
    .map((name) => join(directory, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile())
    .map((path) => readTlsFile('ca-cert-dir', path));
  return file === undefined ? inDirectory : [file, ...inDirectory];
}

function getTlsSetting(config: Config, name: string): string {
  return toText(bytes(formatParameter(config, findParameter(`tls-${name}`) as Parameter)));
}

function readFileSetting(config: Config, name: string): Buffer | undefined {
  const path = getTlsSetting(config, name);
  return path === '' ? undefined : readTlsFile(name, pathOf(path, config));
}

function readTlsFile(name: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new Error(`--tls-${name} ${path}: ${describeSystemError(error)}`);
  }
}
