/** Registers module hooks in the way that this version of Node supports best. */
import nodeModule from 'node:module';

const [major, minor] = process.versions.node.split('.').map(Number);
/** Synchronous hooks need no second thread, and so load modules faster. Before Node 24.12, they break some CommonJS imports. */
const USES_SYNC_HOOKS = major > 25 || (major === 24 && minor >= 12);

/** Registers the hooks that a module exports, which must be synchronous. They only apply to `import`. */
export async function addHooks(url, data) {
  if (!USES_SYNC_HOOKS) return nodeModule.register(url, { data });
  const { initialize, resolve, load } = await import(url);
  initialize?.(data);
  nodeModule.registerHooks({ resolve: resolve && exceptForRequire(resolve), load: exceptForRequire(load) });
}

function exceptForRequire(hook) {
  return (target, context, next) =>
    [...(context.conditions ?? [])].includes('require') ? next(target, context) : hook(target, context, next);
}
