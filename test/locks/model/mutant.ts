/** Broken variants of the locks: mechanical mutants of the Lua scripts, and safeguards that are removed by hand. */
import { createScript } from '../../../src/client/transport/script.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { loadScripts, type ScriptName, type Scripts } from '../../../src/locks/redlock/script/scripts.ts';
import { type Edit, editScripts } from '../../support/lab/edited-script.ts';
import { HELD, WARM } from './scenario/outline.ts';
import { type ScenarioName, scenarioOf } from './scenario.ts';
import type { Scenario } from './search.ts';
import type { Property } from './world/property.ts';
import type { Subject } from './world/setting.ts';

export interface Mutant {
  /** The first script that contains the line. Others that include the same part are mutated too. */
  readonly script: ScriptName;
  readonly line: string;
  readonly mutated: string;
  readonly scripts: () => Scripts;
}

const REPLACEMENTS: Readonly<Record<string, string>> = {
  '==': '~=',
  '~=': '==',
  '<': '>=',
  '<=': '>',
  '>': '<=',
  '>=': '<',
  'math.max': 'math.min',
  'math.min': 'math.max',
};
/** A comparison, `math.max` or `math.min`, or a constant that isn't an index. */
const MUTABLE = /[=~<>]=|[<>]|math\.m(ax|in)|(?<![\w[.])([2-9]|\d{2,})(?![\w\]])/g;
/** A call, an assignment or a return that takes one line. */
const STATEMENT =
  /^\s*(?!\s|local |if |elseif |for |function )(return\b.*|[\w.]+\(.*\)|[\w.,[\]#+ ]+ = .*)(?<![,{(])$/;

export function allMutants(): readonly Mutant[] {
  const scripts = loadScripts();
  const mutants = new Map<string, Mutant>();
  for (const script of Object.keys(scripts) as ScriptName[]) {
    const lines = scripts[script].source.split('\n');
    for (const [index, line] of lines.entries()) {
      // The two lines before it tell equal lines apart.
      const before = `${lines.slice(Math.max(0, index - 2), index).join('\n')}\n`;
      const continues = /^\s*(and|or) /.test(lines[index + 1] ?? '');
      for (const mutated of mutationsOf(line, continues)) {
        const mutant = {
          script,
          line: line.trim(),
          mutated: mutated.trim(),
          scripts: () => replaced(`${before}${line}\n`, `${before}${mutated}\n`),
        };
        if (!mutants.has(before + line + mutated)) mutants.set(before + line + mutated, mutant);
      }
    }
  }
  const engine = new Engine();
  return [...mutants.values()].filter(({ script, scripts }) => compiles(engine, scripts()[script].source));
}

/** @param continues whether the line's statement goes on in the next line */
function mutationsOf(line: string, continues: boolean): readonly string[] {
  const code = line
    .replace(/'[^']*'|--.*/g, (text) => (text.startsWith('--') ? '' : '_'.repeat(text.length)))
    .trimEnd();
  const changed = [...code.matchAll(MUTABLE)].map(({ 0: word, index }) => {
    const replacement = REPLACEMENTS[word] ?? String(Math.floor(Number(word) / 2));
    return line.slice(0, index) + replacement + line.slice(index + word.length);
  });
  return STATEMENT.test(code) && !continues ? [...changed, ''] : changed;
}

function compiles(engine: Engine, source: string): boolean {
  try {
    return engine.call('SCRIPT', 'LOAD', source) !== null;
  } catch {
    return false;
  }
}

function replaced(from: string, to: string): Scripts {
  const entries = Object.entries(loadScripts()).map(([name, { source }]) => [
    name,
    createScript(
      name as ScriptName,
      source.replace(from, () => to),
    ),
  ]);
  return Object.fromEntries(entries);
}

interface AuditedMutant {
  readonly name: string;
  readonly subject: Subject;
  readonly scenario: Scenario;
  readonly breaks: Property;
}

const PAUSED_HOLDER = { setup: [...WARM, 'c1 tries to acquire', 'c1 is paused'] };

const EVICTION_MUTANTS: readonly (readonly [name: string, ScenarioName, Edit])[] = [
  [
    'no restore before a grant',
    'eviction, one server',
    [/(?<!function )backups.restore\(record\)/, '', 'acquire'],
  ],
  ['no restore for a waiter', 'eviction, hand-over', [/(?<!function )backups.restore\(record\)/, '', 'wait']],
  ['no backup of an extension', 'eviction, one server', ['backups.refresh(KEYS[i], now)', '', 'extend']],
  ['no backup of a hand-over', 'eviction, hand-over', [/backups.note\(lock, backup_fields.*/, '', 'release']],
  [
    'no backup of a reader',
    'eviction, readers',
    ['backups.note_reader(lock, value, deadline, now)', '', 'share'],
  ],
  [
    'every missing lock counts as deleted',
    'eviction is turned on and off',
    ['stamp == eviction_stamp(', 'true or eviction_stamp('],
  ],
  [
    'a lock from before the stamp counts as deleted',
    'eviction is turned on and off, and a new process checks the server',
    ['> tonumber(high)', '> 0'],
  ],
  [
    'an outdated sighting dates an eviction',
    'eviction of a record on a cluster, after an earlier eviction',
    ['policy, count }', 'policy }'],
  ],
  [
    'no backup of an extension on a cluster',
    'eviction, renewals on a cluster',
    ['now + amount', '0', 'touch-backup'],
  ],
  [
    'no grace period for an evicted record',
    'eviction of the record',
    ['last_eviction_ms(server, client) or 0', '0'],
  ],
];

export const AUDITED_MUTANTS: readonly AuditedMutant[] = [
  {
    name: 'no grace period after replaced data',
    subject: { scripts: editScripts(['ends_ms > math.max(server.now, record.until_ms)', 'false']) },
    scenario: scenarioOf('one server, restarts', 'small', PAUSED_HOLDER),
    breaks: 'one holder',
  },
  {
    name: 'half the grace period',
    subject: {
      scripts: editScripts(['since_ms + record.grace_ms', 'since_ms + record.grace_ms / 2']),
    },
    scenario: scenarioOf('one server, restarts', 'small', PAUSED_HOLDER),
    breaks: 'one holder',
  },
  {
    name: 'no overlap after a promotion',
    subject: { safeguards: { overlapMs: 0 } },
    scenario: scenarioOf('replica, two masters', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no failback without a resync',
    subject: {
      scripts: editScripts(["and 'failback' or nil", "and may_have_resynced(server) and 'failback' or nil"]),
    },
    scenario: scenarioOf('replica, a request that is resent after a failback', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no memory of the term before a resync',
    subject: { scripts: editScripts([' or has_seen_earlier_term(server, record, client)', '']) },
    scenario: scenarioOf('replica, failback with a full resync', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no pause on the master that a holder has left',
    subject: { scripts: editScripts(['now_ms() + pause_ms', '0', 'retire']) },
    scenario: scenarioOf('replica, a holder follows Sentinel', 'quick'),
    breaks: 'one holder',
  },
  {
    name: 'no new grace period after a crash during one',
    subject: {
      scripts: editScripts(['server.was_promoted and record.until_ms == 0', 'server.was_promoted']),
    },
    scenario: scenarioOf('one server, appendfsync always and a crash during a grace period', 'small', {
      libraries: ['drop-in', 'drop-in'],
    }),
    breaks: 'one holder',
  },
  {
    name: 'a server that is only new for 15 minutes, whatever maxTtlMs is',
    subject: { scripts: editScripts(['math.max(MAX_START_MS, record.grace_ms)', 'MAX_START_MS']) },
    scenario: scenarioOf('maxTtlMs of half an hour', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no first wait on a young server',
    subject: { scripts: editScripts(['created_ms < server.started_ms +', 'false and 0 <']) },
    scenario: scenarioOf('empty restart, a new process comes first', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no first wait on a cluster node',
    subject: { scripts: editScripts(['server.now < server.started_ms + record.grace_ms and', 'false and']) },
    scenario: scenarioOf('empty restart, a new process comes first', 'small', { isCluster: true }),
    breaks: 'one holder',
  },
  ...EVICTION_MUTANTS.map(
    ([name, scenario, edit]): AuditedMutant => ({
      name,
      subject: { scripts: editScripts(edit) },
      scenario: scenarioOf(scenario, 'small'),
      breaks: 'one holder',
    }),
  ),
  {
    name: 'no backup of an adoption',
    subject: { scripts: editScripts([/backups.note\(lock, backups.lasting\(lock, now_ms.*/, '', 'adopt']) },
    scenario: scenarioOf('eviction, tickets', 'small'),
    breaks: 'holders keep their locks',
  },
  {
    name: 'a backup that outlives its release',
    subject: { scripts: editScripts(["redis.call('HDEL', KEYS[1], 'held:' .. lock)", '']) },
    scenario: scenarioOf('eviction, one server', 'small', { setup: [HELD] }),
    breaks: 'no lock is left behind',
  },
  {
    name: 'no pause after a reconnect to a server without an identity',
    subject: { scripts: editScripts(["set(record, 'doubt', server.now + client.grace_ms)", '']) },
    scenario: scenarioOf('no identity, restarts', 'small'),
    breaks: 'one holder',
  },
  {
    name: 'no drift allowance',
    subject: { safeguards: { drift: false } },
    scenario: scenarioOf('one server, clocks', 'small'),
    breaks: 'one holder',
  },
  {
    name: "tokens that don't continue from the clock",
    subject: {
      scripts: editScripts(
        ['math.max(record.high_token or 0, token_at(server.now))', 'record.high_token or 0'],
        ['math.max(high or 0, least_high, now_ms())', 'high'],
      ),
    },
    scenario: scenarioOf('one server, tokens', 'small'),
    breaks: 'increasing tokens',
  },
];
