/** The sessions that the locks open on an embedded engine. */
import { expect, it, onTestFinished } from 'vitest';
import { subscribe, withSession } from '../../../src/client/engine/session.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

function createEngine(): Engine {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  return engine;
}

it('delivers messages as UTF-8 until it is unsubscribed', () => {
  const engine = createEngine();
  const messages: string[] = [];
  const unsubscribe = subscribe(engine.core, 'café', (message) => messages.push(message));
  engine.call('PUBLISH', 'café', 'olé');
  unsubscribe();
  expect(engine.call('PUBLISH', 'café', 'late')).toBe(0);
  expect(messages).toEqual(['olé']);
});

it('waits for the reply to a command that blocks', async () => {
  const engine = createEngine();
  const reply = withSession(engine.core, ({ send }) => send(['BLPOP', 'jobs', '0']));
  engine.call('RPUSH', 'jobs', 'first');
  expect(await reply).toEqual(['jobs', 'first']);
});

it('rejects with an error reply, and closes the session', async () => {
  const engine = createEngine();
  const reply = withSession(engine.core, async ({ send }) => {
    await send(['CLIENT', 'SETNAME', 'temporary']);
    return send(['INCRBY', 'count', 'many']);
  });
  await expect(reply).rejects.toThrow('not an integer');
  expect(engine.call('CLIENT', 'LIST')).not.toContain('name=temporary');
});
