/** Tells code from any copy of this package, including a standalone bundle, that the race explorer is running. */

/** A property of `globalThis`, which is true during an exploration. */
export const EXPLORING_KEY = Symbol.for('tidelock.exploring');
