/** Helpers for fast-check's properties and arbitraries. */
import * as fc from 'fast-check';
import { createFirstSampleGenerator } from '../../src/test-tools/lab/search/random-generator.ts';
import { SEED } from './seed.ts';

/** Parameters of `fc.assert` that put the predicate's error into the report's message, rather than its `cause`. */
export const WITH_ERROR_IN_REPORT = {
  noDefaultPlugins: true,
  plugins: [fc.defaultReporter({ includeErrorInReport: true })],
};

/** Runs a property, and returns the result instead of throwing if it fails. */
export async function checkProperty<T>(
  property: fc.Property<T>,
  parameters: fc.Parameters<T>,
): Promise<fc.RunDetails<T>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<T>>();
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })];
  await fc.assert(property, { ...parameters, noDefaultPlugins: true, plugins });
  return promise;
}

/** Returns the same values as `fc.sample`, but synchronously. */
export function sampleOf<T>(
  arbitrary: fc.Arbitrary<T>,
  { numRuns, seed = Number(SEED) }: { readonly numRuns: number; readonly seed?: number },
): T[] {
  const generator = createFirstSampleGenerator(seed);
  const property = fc.property(arbitrary, () => true);
  return Array.from({ length: numRuns }, (_, run) => {
    const [value] = property.generate(new fc.Random(generator), run).value;
    generator.jump();
    return value;
  });
}
