/** Lets Node run the TypeScript sources directly: `npm run ts -- FILE`. */
import { addHooks } from './add-hooks.mjs';

await addHooks(new URL('./typescript-hook.mjs', import.meta.url).href);
await addHooks(new URL('./lua-hook.ts', import.meta.url).href);
await addHooks(new URL('../link-observers.ts', import.meta.url).href);
