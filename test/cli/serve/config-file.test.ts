/** Which files an `include` line reads. */
import { expect, it } from 'vitest';
import { readConfiguration } from '../../../src/cli/serve/config-file.ts';
import { enterProject } from '../../support/temporary-project.ts';

const PATHS = [
  'a.conf',
  'data/a.conf',
  'etc/b.conf',
  'd/1/a.conf',
  'd/1/.b.conf',
  'd/x/a.conf',
  'd/x/y/a.conf',
];

it.each([
  ['include d/*/*.conf', ['d/1/a.conf', 'd/x/a.conf'], []],
  ['include d/**/*', ['d/1/a.conf', 'd/x/a.conf'], []],
  ['include d/[!1]/a.conf', ['d/x/a.conf'], []],
  ['include d/[[:digit:]]/.*.conf', ['d/1/.b.conf'], []],
  ['include a.conf\ndir data\ninclude a.conf', ['a.conf', 'data/a.conf'], []],
  ['include d/{1,x}/*.conf', [], [/redis.conf:1: .* matches no files/]],
  ['include b.conf', ['etc/b.conf'], [/redis-server would only look in/]],
  ['dir data\ninclude d/1/*', ['d/1/a.conf'], [/redis-server would only look in/]],
])('%j reads %j', async (text, paths, patterns) => {
  enterProject({
    ...Object.fromEntries(PATHS.map((path) => [path, `pidfile ${path}`])),
    'etc/redis.conf': text,
  });
  const { directives, warnings } = await readConfiguration('etc/redis.conf', []);
  expect(directives.flatMap(({ name, args }) => (name === 'pidfile' ? args : []))).toEqual(paths);
  expect(warnings).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
});

it('ends a comment at every kind of line end, also in a file that mixes them', async () => {
  enterProject({ 'redis.conf': '# a\rrequirepass x\r# b\r\nport 1\r\r\n# c\nhz 5\n' });
  const { directives } = await readConfiguration('redis.conf', []);
  expect(directives.map(({ name }) => name)).toEqual(['requirepass', 'port', 'hz']);
});
