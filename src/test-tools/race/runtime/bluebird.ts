/**
 * Makes Bluebird, which redlock 4 uses, run each callback in the context of the caller that added it.
 *
 * By default, it runs all due callbacks in one task. If two callers get their replies together, the first would then own the
 * timers and commands of the second, which would seem to hang.
 */
import type { Library } from '../../intercept/base/library.ts';

/** `async` is null while the option is off. Versions before 3.7 have neither the option nor `_getContext`. */
interface Bluebird {
  config(options: { readonly asyncHooks: boolean }): void;
  _getContext?(): { readonly async: object | null } | undefined;
}

export const BLUEBIRD: Library<unknown> = {
  packages: ['bluebird'],
  modules: [
    {
      file: 'js/release/bluebird.js',
      intercept({ exports }, _router, patches) {
        const bluebird = exports as unknown as Bluebird;
        if (bluebird._getContext?.()?.async !== null) return;
        bluebird.config({ asyncHooks: true });
        patches.onUndo(() => bluebird.config({ asyncHooks: false }));
      },
    },
  ],
};
