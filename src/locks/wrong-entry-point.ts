/**
 * The `Redlock` of the main entry point, which only names the right one. An ES module can't load an export on first use,
 * so exporting the real class would slow down the start of every engine. Its type makes the compiler print the same advice.
 */

/**
 * Throws a `TypeError` when you construct it: the locks have their own entry point.
 * @deprecated Use `import { Redlock } from 'tidelock/redlock'`.
 * @hidden
 */
export const Redlock = class {
  constructor() {
    throw new TypeError("Import Redlock from 'tidelock/redlock', not from 'tidelock'");
  }
} as unknown as { readonly "import it from 'tidelock/redlock'": never };
