/** Registers the module hooks of our own tools. */
import { registerHooks } from 'node:module';

/** Registers the hooks that a module exports, which must be synchronous. They only apply to `import`. */
export async function addHooks(url, data) {
  const { initialize, resolve, load } = await import(url);
  initialize?.(data);
  registerHooks({ resolve: resolve && exceptForRequire(resolve), load: exceptForRequire(load) });
}

function exceptForRequire(hook) {
  return (target, context, next) =>
    [...(context.conditions ?? [])].includes('require') ? next(target, context) : hook(target, context, next);
}
