/** The flags in `NODE_OPTIONS` that load the guard into another Node process. */
import { readFileSync } from 'node:fs';
import { addFlags, type Child } from './child-hook.ts';
import { formatRule, type GuardRule } from './rule.ts';

/** The name of the built file that guards a process. */
export const GUARD_FILE = 'guard.cjs';

const INLINE_FLAG_START = '--import=data:text/javascript;base64,';

export function toRequireFlag(file: string): string {
  return `--require ${JSON.stringify(file)}`;
}

/**
 * Returns a flag that contains the guard's code, for a process whose permissions don't let it read the file. Granting
 * the permission instead would crash every process that turns out not to have `--permission`.
 */
export function toInlineFlag(file: string): string {
  const head = `import{createRequire}from"node:module";const __filename=${JSON.stringify(file)},require=createRequire(__filename);`;
  return INLINE_FLAG_START + Buffer.from(head + readFileSync(file, 'utf8')).toString('base64');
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
