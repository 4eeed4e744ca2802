/** Each part of a server's URL is obeyed or refused. */
import { afterEach, expect, it, vi } from 'vitest';
import { parseServerOption } from '../../../src/cli/data/server-option.ts';

type Context = Partial<Parameters<typeof parseServerOption>[1]>;

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

function parse(text: string, context: Context = {}, auth = '') {
  vi.stubEnv('REDISCLI_AUTH', auth);
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  const { user, password, db } = parseServerOption(text, { source: '--url', ...context });
  return { user, password, db, warnings: printed.mock.calls.flat() };
}

it.each<[string, Context, string]>([
  ['redis://a?db=2', { holdsLocks: true }, 'stop any holders in database 0, and write redis://host:port/2.'],
  ['redis://a?db=2', { holdsLocks: true, source: 'REDIS_URL' }, '?db=2 in REDIS_URL could give a lock two'],
  ['unix:///a.sock?db=2', { holdsLocks: true }, 'connect over TCP'],
  ['redis://a/1?family=4&db=0', { source: 'REDIS_URL' }, 'names two databases'],
  ['redis://a?db=1&db=2', {}, 'names two databases'],
  ['redis://a?db=', {}, 'must be a number'],
  ['redis://a/2', { source: '--data' }, "--data can't choose a database"],
  ['redis://a?db=2', { source: '--data' }, "--data can't choose a database"],
  ['redis://a?tls=true', {}, 'asks for TLS'],
  ['redis://a?tls', {}, 'asks for TLS'],
  ['redis://:hunter22@a?ssl_cert_reqs=required', { source: 'REDIS_URL' }, 'asks for TLS'],
  ['redis://a?password=hunter22', {}, 'no address, login or key prefix'],
  ['redis://a?port=6380', {}, 'no address, login or key prefix'],
  ['redis://a?keyPrefix=app:', {}, 'no address, login or key prefix'],
  ['redis://:hunter22@:6379', {}, 'has no host'],
  ['unix://', {}, 'is not a server URL'],
  ['redis://app:@a', {}, 'has a user name, but no password'],
])('refuses %s with %j', (text, context, message) => {
  expect(() => parse(text, context)).toThrow(message);
  expect(() => parse(text, context)).not.toThrow('hunter22');
});

it.each<[string, Context, string | undefined]>([
  ['redis://a/2', {}, '2'],
  ['redis://a?db=2', {}, '2'],
  ['redis://a?database=2', {}, '2'],
  ['unix:///a.sock?db=2', {}, '2'],
  ['redis://a/2?db=2', { holdsLocks: true }, '2'],
  ['redis://a?family=4&db=0', { holdsLocks: true }, undefined],
  ['redis://a/0', { source: '--data' }, '0'],
  ['redis://a?protocol=3&socket_timeout=5&transport=tcp&tls=false', {}, undefined],
  ['rediss://a?tls=true&ssl_cert_reqs=required', {}, undefined],
  ['redis://default:@a', { source: 'REDIS_URL' }, undefined],
  ['redis://:what?db=2@a', { authWarning: false }, undefined],
  ['rediss://app:secret@a?keyPrefix=app:', { source: 'REDIS_URL' }, undefined],
])('accepts %s with %j in silence, and selects the database %s', (text, context, db) => {
  expect(parse(text, context)).toMatchObject({ db, warnings: [] });
});

it('warns that a password is visible in the process list', () => {
  const { warnings } = parse('redis://app:hunter22@a');
  expect(warnings).toEqual([expect.stringContaining('Write a user name as redis://user:@host.')]);
  expect(warnings.join()).not.toContain('hunter22');
});

it.each([
  ['redis://app:@a', 'inherited', 'app', 'inherited'],
  ['redis://app:own@a', 'inherited', 'app', 'own'],
  ['redis://app@a', 'inherited', undefined, 'app'],
  ['redis://a', 'inherited', undefined, 'inherited'],
  ['redis://default:@a', '', undefined, undefined],
])('reads %s with REDISCLI_AUTH=%s as the user %s and the password %s', (text, auth, user, password) => {
  expect(parse(text, {}, auth)).toMatchObject({ user, password });
});
