/** Seeds the random numbers of every default World, so that no test's outcome depends on chance by accident. */
import { createHash } from 'node:crypto';
import { ManualWorld, RealWorld } from '../../src/base/world.ts';
import { SEED } from './seed.ts';

const { random } = RealWorld.prototype;

/** Undoes the seeding for the rest of a test that is about the real source of random numbers. */
export function unseedDefaultWorlds(): void {
  RealWorld.prototype.random = random;
}

/** Gives each test its own sequence, so that it draws the same numbers when it runs alone. Random names stay unique. */
export function seedDefaultWorlds(testName: string): void {
  const seeded = new ManualWorld({
    seed: createHash('sha1').update(`${SEED} ${testName}`).digest().readInt32LE(),
  });
  RealWorld.prototype.random = () => seeded.random();
}
