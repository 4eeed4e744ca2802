/** Lock tests create thousands of engines, which would each parse the same scripts again. */
import { sharedCompileCache } from '../../src/embedded/engine/compile-cache.ts';
import { Engine } from '../../src/embedded/engine/engine.ts';

/** Creates an engine that shares its parsed scripts with the others from this function, as the test servers do. */
export function createCachingEngine(options?: ConstructorParameters<typeof Engine>[0]): Engine {
  const engine = new Engine(options);
  engine.core.compileCache = sharedCompileCache;
  return engine;
}
