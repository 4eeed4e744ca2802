/** The warnings about a server's URL, and the credentials that tidelock takes from it. */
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
  const { user, password } = parseServerOption(text, { source: '--url', ...context });
  return { user, password, warnings: printed.mock.calls.flat() };
}

it.each<[string, Context, string]>([
  ['redis://a?db=2', {}, 'uses database 0. Write it as redis://host:port/2.'],
  ['redis://a/1?family=4&db=0', { source: 'REDIS_URL' }, 'uses database 1. Write it as redis://host:port/0.'],
  ['unix:///a.sock?db=2', {}, 'Connect over TCP'],
  [
    'redis://a/2',
    { ignoresDatabaseBecause: 'of this' },
    'the database in --url is ignored, because of this.',
  ],
  ['redis://a?db=2', { ignoresDatabaseBecause: 'of this' }, 'the database in --url is ignored'],
  ['redis://a?password=hunter22', {}, 'the parameters after ? or # in --url are ignored'],
  ['redis://a#2', {}, 'the parameters after ? or # in --url are ignored'],
  ['redis://:6379', {}, 'has no host'],
  ['redis://app:@a', {}, 'the user name in --url is ignored'],
  ['redis://app:hunter22@a', {}, 'Write a user name as redis://user:@host.'],
])('warns once about %s with %j', (text, context, warning) => {
  const { warnings } = parse(text, context);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
  expect(warnings.join()).not.toContain('hunter22');
});

it.each<[string, Context]>([
  ['redis://a/2', {}],
  ['redis://a/2?db=2', {}],
  ['redis://a?family=4&db=0', {}],
  ['redis://a/0', { ignoresDatabaseBecause: 'of this' }],
  ['unix:///a.sock', {}],
  ['redis://default:@a', { source: 'REDIS_URL' }],
  ['redis://:what?db=2@a', { authWarning: false }],
  ['rediss://app:secret@a?connectTimeout=5', { source: 'REDIS_URL' }],
])('is silent about %s with %j', (text, context) => {
  expect(parse(text, context).warnings).toEqual([]);
});

it.each([
  ['redis://app:@a', 'inherited', 'app', 'inherited'],
  ['redis://app:own@a', 'inherited', 'app', 'own'],
  ['redis://app@a', 'inherited', undefined, 'app'],
  ['redis://a', 'inherited', undefined, 'inherited'],
  ['redis://app:@a', '', undefined, undefined],
])('reads %s with REDISCLI_AUTH=%s as the user %s and the password %s', (text, auth, user, password) => {
  expect(parse(text, {}, auth)).toMatchObject({ user, password });
});
