/** The servers that a call of redis-cli would send commands to. */
import { expect, it } from 'vitest';
import { listCliAddresses } from '../../../../src/test-tools/testing/guard/redis-cli.ts';

it.each([
  ['flushall', 'localhost:6379'],
  ['', 'localhost:6379'],
  ['-h Cache -n 1 --tls -p 7000 flushall', 'cache:7000'],
  ['--a-future-option 3 -p 7000 flushall', 'localhost:7000'],
  ['--scan -p 7000', 'localhost:7000'],
  ['-a ping flushall', 'localhost:6379'],
  ['del -p 7000', 'localhost:6379'],
  ['-p 7000 -u redis://cache flushall', 'cache:7000'],
  ['-u rediss://user:a#b@[::1]:7000/2 flushall', 'localhost:7000'],
  ['-s redis.sock flushall', './redis.sock'],
  ['--eval reset.lua ping', 'localhost:6379'],
  ['--cluster create a:1 b:2 --cluster-replicas 1', 'a:1 b:2'],
  ['--cluster fix cache 7000', 'cache:7000'],
  ['-h cache --raw PING', ''],
  ['--version', ''],
])('redis-cli %s', (line, expected) => {
  expect(listCliAddresses(line.split(' ').filter(Boolean)).join(' ')).toBe(expected);
});
