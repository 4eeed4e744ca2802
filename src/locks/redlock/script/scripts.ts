/** The Lua scripts of the locks, with their SHA1 digests. */
import { createHash } from 'node:crypto';
import acquire from '../../../../lua/locks/acquire.lua';
import admit from '../../../../lua/locks/admit.lua';
import adopt from '../../../../lua/locks/adopt.lua';
import check from '../../../../lua/locks/check.lua';
import extend from '../../../../lua/locks/extend.lua';
import identify from '../../../../lua/locks/identify.lua';
import inspect from '../../../../lua/locks/inspect.lua';
import join from '../../../../lua/locks/join.lua';
import peek from '../../../../lua/locks/peek.lua';
import queue from '../../../../lua/locks/queue.lua';
import raise from '../../../../lua/locks/raise.lua';
import release from '../../../../lua/locks/release.lua';
import retire from '../../../../lua/locks/retire.lua';
import scan from '../../../../lua/locks/scan.lua';
import schedule from '../../../../lua/locks/schedule.lua';
import share from '../../../../lua/locks/share.lua';
import touch from '../../../../lua/locks/touch.lua';
import touchBackup from '../../../../lua/locks/touch-backup.lua';
import unlock from '../../../../lua/locks/unlock.lua';
import wait from '../../../../lua/locks/wait.lua';
import want from '../../../../lua/locks/want.lua';
import type { Script } from '../../../client/instance.ts';

const LUA_SOURCES = {
  acquire,
  admit,
  adopt,
  check,
  extend,
  identify,
  inspect,
  join,
  peek,
  queue,
  raise,
  release,
  retire,
  scan,
  schedule,
  share,
  touch,
  'touch-backup': touchBackup,
  unlock,
  wait,
  want,
};

export type ScriptName = keyof typeof LUA_SOURCES;

export type Scripts = Readonly<Record<ScriptName, Script>>;

/** Creates a Script, computing the digest of its source. */
export function createScript(name: ScriptName, source: string): Script {
  const sha1 = createHash('sha1').update(source).digest('hex');
  return { name, source, sha1 };
}

/** Digests are computed once per process, because some services create a Redlock for every request. */
const SCRIPTS = Object.fromEntries(
  Object.entries(LUA_SOURCES).map(([name, source]) => [name, createScript(name as ScriptName, source)]),
) as Scripts;

export function loadScripts(): Scripts {
  return SCRIPTS;
}
