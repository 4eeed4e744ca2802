/** What a release reports when its requests overtake each other. */
import { expect, it } from 'vitest';
import { quorumFixture, timed } from '../../support/redlock/quorum.ts';

it.each([true, false])('a release that is overtaken by its own repetition has wasHeld %s', async (isHeld) => {
  const { truth, nodes, client } = quorumFixture(3);
  const lock = await client().acquire('a');
  for (const node of nodes) {
    if (!isHeld) node.engine.call('DEL', 'lock:{a}');
    let sent = 0;
    // The first request is slow, as it is when the server has to be sent the script.
    node.passage = () => (sent++ === 0 ? { thereMs: 30 } : { thereMs: 1, backMs: 40 });
  }
  expect((await timed(truth, lock.release())).value).toMatchObject({ wasHeld: isHeld });
});
