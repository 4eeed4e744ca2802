/** Access to the loader of the built package (src/base/package-loader), which reads each file on first use. */

/**
 * The package loader. The build wraps each chunk in a function that receives it as a parameter. It is undefined when
 * running from source and in users' bundles.
 */
declare const $load: { retainFiles(): void; changeFlags(change: () => void): void };

/**
 * Reads the rest of the package into memory, so that a long-running server keeps working when `npm ci` or a deployment
 * removes or replaces the files, or when the process runs out of file descriptors.
 */
export function retainPackageFiles(): void {
  if (typeof $load !== 'undefined') $load.retainFiles();
}

/** Calls a function that changes V8's flags. Changing them directly would leave the process without the code cache. */
export function changeV8Flags(change: () => void): void {
  if (typeof $load === 'undefined') change();
  else $load.changeFlags(change);
}
