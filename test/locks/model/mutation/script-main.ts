/**
 * Mutation testing of the core's Lua, without example tests:
 *   npm run lab -- script-mutants [--count 60] [--seed 1] [--only ID,ID…] [--size small] [--scenarios PATTERN]
 * Each mutant of a random sample is compared with the specification, searched by the model checker, and run in the lab.
 * README.md explains the survivors.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadScripts, type ScriptName, type Scripts } from '../../../../src/locks/redlock/script/scripts.ts';
import { checkHistory } from '../../../../src/test-tools/lab/check/check-run.ts';
import { EnginePool } from '../../../../src/test-tools/lab/instance/engine-pool.ts';
import { run } from '../../../../src/test-tools/lab/run/run.ts';
import { listLocksUnderTest } from '../../../support/lab/subject.ts';
import { checkProperty } from '../../../support/property.ts';
import { conformance } from '../../spec/conformance/property.ts';
import { allMutants } from '../mutant.ts';
import { newCaches, search } from '../search.ts';
import { listCore, ROOT } from './core.ts';
import { drawSample, IS_REPEAT, ONLY_LISTS, SCENARIOS } from './sample.ts';

/** As many as `npm test` and the slow tests run together. */
const SEQUENCES = 1_400;
const LAB_SEEDS = 30;
/** The cache of client states is dropped when it grows beyond this. */
const MAX_CLIENT_STATES = 2_000_000;

const scenarios = [...SCENARIOS];
const pool = new EnginePool();
let caches = newCaches();

async function inModel(scripts: Scripts): Promise<string | undefined> {
  for (const [index, scenario] of scenarios.entries()) {
    if (caches.tree.size > MAX_CLIENT_STATES) caches = newCaches();
    const { counterexample } = await search(scenario, { scripts, caches });
    if (counterexample === undefined) continue;
    // A scenario that has caught one mutant is likely to catch the next.
    scenarios.unshift(...scenarios.splice(index, 1));
    return `the model checker (${scenario.name}: ${counterexample.property})`;
  }
  return undefined;
}

async function inSpecification(scripts: Scripts): Promise<string | undefined> {
  const property = conformance({ scripts, evaluate: (...call) => caches.runner.evaluate(...call) });
  const { failed, numRuns } = await checkProperty(property, {
    seed: 1,
    numRuns: SEQUENCES,
    endOnFailure: true,
  });
  return failed ? `the specification (sequence ${numRuns})` : undefined;
}

async function inLab(scripts: Scripts): Promise<string | undefined> {
  const subjects = listLocksUnderTest(20, { scripts });
  for (let seed = 1; seed <= LAB_SEEDS; seed++) {
    const { adapter, planOf } = subjects[seed % subjects.length]!;
    const { violations } = checkHistory(await run({ seed, plan: planOf(seed), adapter, pool }));
    const bug = violations.find(({ verdict }) => verdict === 'inside');
    if (bug !== undefined) return `the lab (seed ${seed}: ${bug.promise})`;
  }
  return undefined;
}

async function test(scripts: Scripts): Promise<string | undefined> {
  return ONLY_LISTS
    ? undefined
    : ((await inSpecification(scripts)) ?? (await inModel(scripts)) ?? (await inLab(scripts)));
}

const original = loadScripts();
const baseline = IS_REPEAT ? undefined : await test(original);
if (baseline !== undefined) throw new Error(`the unchanged scripts fail in ${baseline}`);

const core = listCore('.lua')
  .map((file) => readFileSync(join(ROOT, file), 'utf8'))
  .join('\n');
const all = allMutants().filter(({ line }) => core.includes(line));
const chosen = drawSample(all, ({ script, line, mutated }) => `${script} ${line} ${mutated}`);
let caught = 0;
for (const [id, mutant] of chosen) {
  const scripts = mutant.scripts();
  const by = await test(scripts);
  if (by !== undefined) caught++;
  console.log(
    `${id} ${ONLY_LISTS ? '' : by === undefined ? 'SURVIVES' : `caught by ${by}`}\n   ${mutant.script}: ${mutant.line}\n   → ${mutant.mutated || '(dropped)'}`,
  );
  for (const name of Object.keys(scripts) as ScriptName[])
    if (scripts[name].sha1 !== original[name].sha1) caches.runner.forget(scripts[name]);
}
if (!ONLY_LISTS)
  console.log(`${caught} of ${chosen.length} mutants caught, from a population of ${all.length}`);
