/** The version of this package, inserted by the build. */
declare const __TIDELOCK_VERSION__: string | undefined;

export const VERSION: string =
  typeof __TIDELOCK_VERSION__ === 'string' ? __TIDELOCK_VERSION__ : 'development';
