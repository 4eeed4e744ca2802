/** Tells `node --watch` and `tsx watch` about Lua files. They only notice the files that their own loaders read. */
import Module, { createRequire } from 'node:module';
import { tryOrUndefined } from '../../base/error.ts';

export type WatchFile = (path: string) => void;

const TSX_FLAG_PATTERN = /[\\/]tsx[\\/]dist[\\/]preflight\.cjs$/;

/** Returns undefined if no watcher can have started this process. */
export function findWatcher({ env, execArgv }: NodeJS.Process): WatchFile | undefined {
  if (env.WATCH_REPORT_DEPENDENCIES) return reportToNode;
  return execArgv.some((flag) => TSX_FLAG_PATTERN.test(flag)) ? createTsxReporter() : undefined;
}

function reportToNode(path: string): void {
  if (process.connected) process.send?.({ 'watch:require': [path] });
}

/** tsx reports every file that its CommonJS loader is given, even one that it then fails to read. Nothing is executed. */
function createTsxReporter(): WatchFile {
  let isReporting = false;
  return (path) => {
    // That loader goes on to call our own hook, which must not compile the file.
    if (isReporting) throw new Error(`${path} is only being reported to tsx`);
    isReporting = true;
    const module = Object.assign(new Module(path), { _compile() {} });
    tryOrUndefined(() => createRequire(import.meta.url).extensions['.js'](module, path));
    isReporting = false;
  };
}
