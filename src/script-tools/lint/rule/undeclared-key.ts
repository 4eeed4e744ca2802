/** Finds keys that can't have come from KEYS. */
import { optionalRule, type Report } from '../diagnostic/rule.ts';
import { type CallArgument, describeKey } from '../value/call-argument.ts';
import { SOURCE } from '../value/value.ts';

export const UNDECLARED_KEY = optionalRule(
  'a key that is not passed in KEYS, so a cluster may store it on another node',
);

export function checkUndeclaredKeys(keys: readonly CallArgument[], report: Report): void {
  for (const key of keys) {
    if ((key.value.sourceBits & (SOURCE.unknown | SOURCE.keys)) !== 0) continue;
    report('undeclared-key', key.at, `${describeKey(key)}, so on a cluster it may belong to another node`, {
      cause:
        key.text === undefined
          ? describeKey(key)
          : key.text.slice(0, key.text.lastIndexOf(':') + 1) || key.text,
    });
  }
}
