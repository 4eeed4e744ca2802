/** Describes the scripts of tidelock's own locks as what they do, such as `acquire orders:42`. */
import { createHash } from 'node:crypto';
import enter from '../../../../lua/fence/enter.lua';
import touch from '../../../../lua/fence/touch.lua';
import { type ByteString, bytes, toText } from '../../../base/bytes.ts';
import { FENCE_TAG_PREFIX } from '../../../base/fence/fenced-script.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { parseLockKey } from '../../../locks/redlock/core/key.ts';
import { removeTag } from '../../../locks/redlock/core/reply-tag.ts';
import { loadScripts, type ScriptName } from '../../../locks/redlock/core/script.ts';
import type { LockRole, Step } from '../runtime/actor.ts';
import type { GrantedLocks } from '../runtime/granted-locks.ts';

const DEFAULT_LOCK_PREFIX = 'lock:';
/** The scripts whose name isn't the operation that the user asked for. */
const OPERATION_BY_SCRIPT: Partial<Record<ScriptName, string>> = {
  wait: 'acquire',
  share: 'acquire shared',
  unlock: 'release',
};
const ROLE_BY_SCRIPT: Partial<Record<ScriptName, LockRole>> = {
  extend: 'extend',
  release: 'release',
  unlock: 'release',
};
/** The scripts that begin the caller's next step if they follow an acquisition. The others finish that acquisition. */
const CALLER_SCRIPTS: ReadonlySet<ScriptName> = new Set([
  'adopt',
  'inspect',
  'peek',
  'release',
  'schedule',
  'unlock',
]);

const SCRIPT_BY_SHA1: ReadonlyMap<string, ScriptName> = new Map([
  ...Object.entries(loadScripts()).map(([name, { sha1 }]) => [sha1, name as ScriptName] as const),
  // The scripts that have changed since 0.12, because tidelock-redlock may be older than the explorer.
  ['15f22b2336127384a006dc29fbc65c6e212632b4', 'check'],
  ['b73e246fe975d4dd76aa693247e13410f9309d00', 'schedule'],
  // Since 0.13.
  ['2f9a42810848c51457c3c33bb05411d79e2861ea', 'acquire'],
  ['35c7c6ca4a0313ae1a197087b52109bb6e9862fc', 'adopt'],
  ['ab25cf23133bbbf8b9055a3c30cae714c4b816e1', 'check'],
  ['f8d60ec7135921361709886967a296b636eeadc6', 'extend'],
  ['0d09df1783248c3a9c10d4e724cf1b19998d33dd', 'join'],
  ['fd19b7f76efb8861904460a7e84c74a8140a21b9', 'raise'],
  ['e65012119259cf2d1f873be177a0d7aa01f18f51', 'release'],
  ['cef1694ae96889cb49b0b47566bcb05e7fe52629', 'share'],
  ['ba299de348fa4eb698ad9349aecfaf4bc124932e', 'touch'],
  ['18b536f9249eb33bfd63b5aaad0690aebf8ee7aa', 'wait'],
  // Since 0.14.
  ['64fd15ee4a7600c242387dec93bcddba028f0bc1', 'acquire'],
  ['ac901adfccaed16629c6e6fac616ab8b66aed2d6', 'adopt'],
  ['99d55797ef08f5c219d84a50775e096dd4f4534d', 'check'],
  ['c6986e6ec02fab97af7d9de1da9ba35e7da594e9', 'join'],
  ['a61e0284a35b2f2ebbf67bd7b5ca30d34d3375a2', 'wait'],
  // Since 0.15.
  ['f148f38e60ecabaea80b405da56813510239e5aa', 'acquire'],
  ['1dff4d07173eb022867159e7d57489c460a43ebe', 'admit'],
  ['d5cf9d84f4e2324eb77d0651de402ea22f74ba1c', 'adopt'],
  ['c59e8c321268236bb0ab3783e976b5ca0d65deb1', 'check'],
  ['c7d0c3d003f4b17117db3c17926a143e40472b36', 'extend'],
  ['558a5f227df431f1de6301e779f28c19b6e895e0', 'identify'],
  ['dde20070995ab3417ec3be7de66ce59da233f3ab', 'inspect'],
  ['3bb10f5a7519329443c15bc30f3db29b2dc62cf3', 'join'],
  ['14a87ac96fb65305f557d41a95222a4f6b340c76', 'peek'],
  ['a8585d791d25a96994d0d8ad21cef9acd52886cf', 'queue'],
  ['a4fa5769f7a1b4cf2052a9db16a6b940039b42c2', 'raise'],
  ['13671f25d6170e5aad6625e10d3b2df0bbeccec2', 'release'],
  ['6a57f5253498aa29f06a4e2595332990ea2f082f', 'retire'],
  ['ae69079cf300a32e61764dc713e566500403cbb0', 'scan'],
  ['eb804377ee51bd9f0822c326948f1c1192eb4a06', 'share'],
  ['d3b3bde084523be0ed633ec29ea4890d20968d53', 'touch'],
  ['0dfc0ce48157d22512169646ac6385bb1fa315a5', 'unlock'],
  ['e819df5a6eaf139cbd905436595b7f999c6a73c2', 'wait'],
  ['8f848e275065dbb75009baca6314efdb2cf176c1', 'want'],
]);

const ENTER_SHA1 = createHash('sha1').update(enter).digest('hex');
const TOUCH_SHA1 = createHash('sha1').update(touch).digest('hex');

/** Whether a request restarts a fence's idle time. It follows a fenced script, and runs as part of that script's step. */
export function touchesFence([, script]: readonly string[]): boolean {
  return script === TOUCH_SHA1 || script === touch;
}

/** Returns the keys of the marks if a request enters a `redisFence`. */
export function listEnteredKeys(argv: readonly string[]): readonly string[] {
  const [, script, keyCount] = argv;
  return script === ENTER_SHA1 || script === enter ? argv.slice(3, 3 + Number(keyCount)) : [];
}

/** Whether a request is an EVAL or EVALSHA of one of the locks' scripts. */
export function runsLockScript(argv: readonly string[]): boolean {
  return findLockScript(argv) !== undefined;
}

function findLockScript([command = '', script = '']: readonly string[]): ScriptName | undefined {
  if (!/^eval/i.test(command)) return undefined;
  const sha = /^evalsha/i.test(command) ? script : createHash('sha1').update(script, 'latin1').digest('hex');
  return SCRIPT_BY_SHA1.get(sha);
}

export function findLockRole(argv: readonly string[]): LockRole | undefined {
  const name = findLockScript(argv);
  return name && (ROLE_BY_SCRIPT[name] ?? 'other');
}

/** Whether a request bypasses the scheduler, as part of an acquisition or of a lock client's background work. */
export function isLockProtocol(argv: readonly string[], { areAtomic, protocol }: GrantedLocks): boolean {
  const name = areAtomic ? findLockScript(argv) : undefined;
  if (name === undefined || protocol === undefined) return name === 'check';
  return !protocol.hasReturned || !CALLER_SCRIPTS.has(name);
}

/** Keeps a request in one step with its repetition, and puts the reply to a release into words. */
export function recordLockReply(step: Step, reply: Reply): void {
  if (reply === 'again' || reply === 'unchecked') step.continuationReason = 'lock';
  else if (step.operations[0]?.lockRole === 'release' && !(reply instanceof ErrorReply))
    step.describeReply = () => (/^(released )?0/.test(String(reply)) ? 'already lost' : 'released');
}

/** Removes the tag from the operands of a lock's or a fence's script. It would make equal calls look different. */
export function withoutCallTag(sha: string, operands: readonly ByteString[]): readonly ByteString[] {
  const isTagged = operands.at(-1)?.startsWith(FENCE_TAG_PREFIX) || SCRIPT_BY_SHA1.has(sha);
  return isTagged ? operands.slice(0, -1) : operands;
}

/** Removes the same tag from the reply. */
export function withoutReplyTag(argv: readonly ByteString[], reply: Reply): Reply {
  const tag = argv.at(-1) ?? '';
  if (!tag.startsWith(FENCE_TAG_PREFIX)) {
    const untagged = removeTag(reply, Number(tag));
    if (untagged === undefined || !runsLockScript(argv)) return reply;
    return typeof untagged === 'number' ? untagged : bytes(untagged);
  }
  if (reply instanceof ErrorReply) return new ErrorReply(reply.text.replace(` ${tag}`, ''));
  if (!Array.isArray(reply)) return reply;
  return reply[0] === tag ? (reply[1][0] ?? null) : reply.slice(0, -1);
}

/** Returns undefined if the script isn't one of the locks'. */
export function describeLockScript(sha: string, keys: readonly ByteString[]): string | undefined {
  if (sha === ENTER_SHA1) return `enter ${keys.map((key) => toText(key)).join(', ')}`;
  const name = SCRIPT_BY_SHA1.get(sha);
  if (name === undefined) return undefined;
  const resources = findLockedResources(keys.map((key) => toText(key)));
  return resources.length === 0
    ? `lock ${name}`
    : `${OPERATION_BY_SCRIPT[name] ?? name} ${resources.join(', ')}`;
}

function findLockedResources(keys: readonly string[]): readonly string[] {
  // With a custom prefix, assume that it ends where the resource's hash tag begins.
  const hasDefaultPrefix = keys.every((key) => key.startsWith(DEFAULT_LOCK_PREFIX));
  const names = keys.map(
    (key) => parseLockKey(hasDefaultPrefix ? DEFAULT_LOCK_PREFIX : key.slice(0, key.indexOf('{')), key)?.name,
  );
  return [...new Set(names)].filter((name) => name !== undefined);
}
