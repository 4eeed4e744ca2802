/** Lets Node run the sources as they stand: `node --import ./test/support/source/register.mjs`. */
import { register } from 'node:module';

register('./typescript-hook.mjs', import.meta.url);
register('./lua-hook.ts', import.meta.url);
