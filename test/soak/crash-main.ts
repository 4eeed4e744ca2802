/**
 * The AOF soak test: a server under load is killed repeatedly. Usage: `npm run soak -- crash --kills 200 [--appendfsync
 * always] [--seed 1]`
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ManualWorld } from '../../src/base/world.ts';
import { type CrashPlan, runCrashLoop } from '../embedded/persistence/aof/crash-loop.ts';
import { buildCommandLine } from '../support/cli/command-line.ts';
import { SEED } from '../support/seed.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '200' },
    appendfsync: { type: 'string', default: 'everysec' },
    seed: { type: 'string', default: SEED },
  },
});

const dir = mkdtempSync(join(tmpdir(), 'tidelock-crash-'));
const world = new ManualWorld({ seed: Number(values.seed) });
console.log(`seed ${values.seed}, ${values.kills} kills, appendfsync ${values.appendfsync}`);
const tidelock = await buildCommandLine();
const confirmed = await runCrashLoop({
  tidelock,
  dir,
  kills: Number(values.kills),
  appendfsync: values.appendfsync as CrashPlan['appendfsync'],
  random: () => world.random(),
});
console.log(`${confirmed} transactions were acknowledged and not undone by a restore, and none was lost`);
rmSync(dir, { recursive: true, force: true });
