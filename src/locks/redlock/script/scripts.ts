/** The Lua scripts of the locks, with their SHA1 digests. Each has a module of the same name in this directory. */

import type { Script } from '../../../client/transport/script.ts';
import { createScript } from '../../../client/transport/script.ts';
import type { ScriptDefinition } from '../message/head.ts';
import { ACQUIRE } from './acquire.ts';
import { ADMIT } from './admit.ts';
import { ADOPT } from './adopt.ts';
import { CHECK } from './check.ts';
import { EVICTIONS } from './evictions.ts';
import { EXTEND } from './extend.ts';
import { IDENTIFY } from './identify.ts';
import { INSPECT } from './inspect.ts';
import { JOIN } from './join.ts';
import { PEEK } from './peek.ts';
import { QUEUE } from './queue.ts';
import { RAISE } from './raise.ts';
import { RELEASE } from './release.ts';
import { RETIRE } from './retire.ts';
import { SCAN } from './scan.ts';
import { SCHEDULE } from './schedule.ts';
import { SHARE } from './share.ts';
import { TOUCH } from './touch.ts';
import { TOUCH_BACKUP } from './touch-backup.ts';
import { UNLOCK } from './unlock.ts';
import { WAIT } from './wait.ts';
import { WANT } from './want.ts';

export const DEFINITIONS = [
  ...[ACQUIRE, SHARE, WAIT, ADOPT, JOIN, RAISE, WANT, QUEUE, EXTEND, TOUCH, TOUCH_BACKUP, RELEASE, UNLOCK],
  ...[PEEK, SCAN, SCHEDULE, CHECK, INSPECT, ADMIT, RETIRE, IDENTIFY, EVICTIONS],
] as const satisfies readonly ScriptDefinition[];

export type ScriptName = (typeof DEFINITIONS)[number]['name'];

export type Scripts = Readonly<Record<ScriptName, Script>>;

/** Digests are computed once per process, because some services create a Redlock for every request. */
const SCRIPTS = Object.fromEntries(
  DEFINITIONS.map(({ name, source }) => [name, createScript(name, source)]),
) as Scripts;

export function loadScripts(): Scripts {
  return SCRIPTS;
}
