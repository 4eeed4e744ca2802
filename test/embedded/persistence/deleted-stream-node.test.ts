/** A stream can have a node in which every entry is deleted. Redis writes and loads such a node too. */
import { expect, it } from 'vitest';
import { Engine } from '../../../src/index.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

it.each([
  ['is its only node', [], []],
  ['comes before another', ['3-0'], [['3-0', ['a', 'b']]]],
])('a stream loads from a snapshot if a node without live entries %s', async (_, laterIds, entries) => {
  const dir = createTemporaryDirectory();
  const before = await Engine.open({ dir, appendonly: false, config: { 'stream-node-max-entries': 2 } });
  for (const id of ['1-0', '2-0', ...laterIds]) before.call('XADD', 'events', id, 'a', 'b');
  before.call('XDEL', 'events', '2-0');
  before.call('XTRIM', 'events', 'MINID', '2-0');
  const info = before.call('XINFO', 'STREAM', 'events');
  await before.close();

  await using after = await Engine.open({ dir, appendonly: false });
  expect(after.call('XINFO', 'STREAM', 'events')).toEqual(info);
  after.call('XADD', 'events', '4-0', 'c', 'd');
  expect(after.call('XRANGE', 'events', '-', '+')).toEqual([...entries, ['4-0', ['c', 'd']]]);
});
