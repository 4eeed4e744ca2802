/** XCLAIM propagates the LASTID that it sets, and needs an extra command only if no claim carries it. */
import { expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { split } from '../open/directories.ts';

it.each([
  ['claims an entry', 'PING', ['XCLAIM']],
  ['claims a released entry', 'XNACK s g FAIL IDS 1 1-1', ['XCLAIM']],
  ['drops a deleted entry', 'XDEL s 1-1', ['XCLAIM']],
  ['drops a released and deleted entry', 'XNACK s g FAIL IDS 1 1-1; XDEL s 1-1', ['XACK', 'XGROUP']],
  ['finds nothing pending', 'XACK s g 1-1', ['XGROUP']],
])('an XCLAIM that %s propagates its LASTID', async (_title, requests, expected) => {
  await using engine = new Engine({ compat: 'redis-8.8' });
  const setup = 'XADD s 1-1 f v; XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >';
  for (const request of split(`${setup}; ${requests}`)) engine.call(...request);
  const propagated: (readonly string[])[] = [];
  engine.on('effect', (group) => void propagated.push(...group.map(({ argv }) => argv)));
  engine.call('XCLAIM', 's', 'g', 'c', 0, '1-1', 'LASTID', '9-9');
  expect(propagated.map(([name]) => name)).toEqual(expected);
  expect(propagated.at(-1)).toContain('9-9');
});
