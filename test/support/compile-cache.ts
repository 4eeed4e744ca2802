/** Lock tests create thousands of engines, which would each parse the same scripts again. */
import type { CompileCache } from '../../src/base/script-call.ts';
import { Engine } from '../../src/embedded/engine/engine.ts';

const compiledByKey = new Map<string, unknown>();
const sharedCache: CompileCache = {
  get<Compiled>(key: string, compile: () => Compiled): Compiled {
    if (!compiledByKey.has(key)) compiledByKey.set(key, compile());
    return compiledByKey.get(key) as Compiled;
  },
};

/** Creates an engine that shares its parsed scripts with the others from this function, as the test servers do. */
export function createCachingEngine(options?: ConstructorParameters<typeof Engine>[0]): Engine {
  const engine = new Engine(options);
  engine.core.compileCache = sharedCache;
  return engine;
}
