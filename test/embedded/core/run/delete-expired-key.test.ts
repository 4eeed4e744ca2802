import { expect, it } from 'vitest';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../../src/index.ts';

/** Returns the effects of requests that set an expiry in the past. */
function effectsOf(compat: CompatServer): readonly string[] {
  const engine = new Engine({ compat });
  const effects: string[] = [];
  engine.on('effect', (group) => effects.push(...group.map(({ argv }) => argv.join(' '))));
  engine.call('SET', 'a', 1);
  engine.call('EXPIRE', 'a', -1);
  engine.call('SET', 'b', 1, 'PXAT', 1);
  expect(engine.call('EXISTS', 'a', 'b')).toBe(0);
  return effects;
}

it('an expiry in the past propagates as DEL or UNLINK, depending on the emulated server', () => {
  expect(effectsOf('redis-7.0')).toEqual(['SET a 1', 'DEL a', 'SET b 1 PXAT 1', 'DEL b']);
  expect(effectsOf('valkey-9.1')).toEqual(['SET a 1', 'UNLINK a']);
});
