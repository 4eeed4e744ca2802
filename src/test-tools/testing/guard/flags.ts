/** The flags in `NODE_OPTIONS` that load the guard into another Node process. */
import { readFileSync } from 'node:fs';
import { oncePerProcess } from '../../intercept/base/realm.ts';
import { loadBuiltIn } from './built-in.ts';
import { addFlags, type Child } from './child-hook.ts';
import { formatRule, type GuardRule } from './rule.ts';

/** The name of the built file that guards a process. */
export const GUARD_FILE = 'guard.cjs';
/** The start of the names of the guard's entries on a `PATH`. */
export const WRAPPER_PREFIX = 'tidelock-guard-';

const MODULE_URL_START = 'data:text/javascript;base64,';
const INLINE_FLAG_START = `--import=${MODULE_URL_START}`;

export function toRequireFlag(file: string): string {
  return `--require ${JSON.stringify(file)}`;
}

/**
 * Returns a flag that contains the guard's code, for a process whose permissions don't let it read the file. Granting
 * the permission instead would crash every process that turns out not to have `--permission`.
 */
export function toInlineFlag(file: string): string {
  return oncePerProcess(`inline ${file}`, () => {
    const head = `import{createRequire}from"node:module";const __filename=${JSON.stringify(file)},require=createRequire(__filename);`;
    // Windows limits a variable to 32,767 characters.
    const packed = loadBuiltIn('zlib')
      .deflateSync(head + readFileSync(file, 'utf8'))
      .toString('base64');
    const loader = `import{inflateSync}from"node:zlib";await import("${MODULE_URL_START}"+inflateSync(Buffer.from("${packed}","base64")).toString("base64"))`;
    return INLINE_FLAG_START + Buffer.from(loader).toString('base64');
  });
}

/** Returns the flags that carry code, such as that of {@link toInlineFlag}. */
export function listInlineFlags(nodeOptions: string): readonly string[] {
  return nodeOptions.split(' ').filter((word) => word.startsWith(INLINE_FLAG_START));
}

/** Returns the `NODE_OPTIONS` with which a process is guarded. */
export function addGuard(
  { nodeOptions, mayBeRestricted }: Pick<Child, 'nodeOptions' | 'mayBeRestricted'>,
  file: string,
  rule: GuardRule,
): string {
  const flag = toRequireFlag(file);
  return mayBeRestricted
    ? addFlags(nodeOptions.replaceAll(flag, ''), [toInlineFlag(file), ...formatRule(rule)])
    : addFlags(nodeOptions, [flag, ...formatRule(rule)]);
}
