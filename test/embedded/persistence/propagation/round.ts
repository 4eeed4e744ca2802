/**
 * Runs requests on a master, and checks that every copy holds the same data afterwards: a replica, the replayed AOF, a
 * snapshot, and the rewritten AOF.
 */
import { deepStrictEqual } from 'node:assert';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { ManualWorld } from '../../../../src/base/world.ts';
import { loadAofInto } from '../../../../src/cli/data/aof-contents.ts';
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { FLAGS } from '../../../../src/embedded/core/command/command.ts';
import type { Core } from '../../../../src/embedded/core/core.ts';
import type { InProcessReplication } from '../../../../src/embedded/core/port/replication.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { sampleOf } from '../../../support/property.ts';
import { type Detail, describeData } from './describe-data.ts';
import {
  DEBUG_REQUESTS,
  dataCommands,
  RELAY,
  type Request,
  requestsFor,
  SEED_DATA,
  START_MS,
} from './requests.ts';

const STEPS_PER_ROUND = 100;

const WAYS = {
  direct: (request: Request) => [request],
  transaction: (request: Request) => [['MULTI'], ['INCR', 'counter'], request, ['EXEC']],
  script: (request: Request, resp: string) => [['EVAL', RELAY, '0', resp, ...request]],
  function: (request: Request, resp: string) => [['FCALL', 'relay', '0', resp, ...request]],
};

interface Step {
  readonly request: Request;
  readonly way: keyof typeof WAYS;
  readonly resp: '2' | '3';
  readonly waitMs: number;
}

export interface Search {
  readonly compat: CompatServer | undefined;
  readonly seed: number;
  /** How many requests to make for each write command. */
  readonly samples: number;
}

/** Tries every command, in random order. @throws Error with the fewest steps that still make a copy differ */
export async function search({ compat, seed, samples }: Search): Promise<void> {
  const steps = generateSteps({ compat, seed, samples });
  for (let at = 0; at < steps.length; at += STEPS_PER_ROUND) {
    let round = steps.slice(at, at + STEPS_PER_ROUND);
    const failureOf = (some: readonly Step[]) => play(some, compat).catch((error: Error) => error);
    if ((await failureOf(round)) === undefined) continue;
    for (const step of round) {
      const fewer = round.filter((each) => each !== step);
      if ((await failureOf(fewer)) !== undefined) round = fewer;
    }
    const lines = round.map(
      ({ request, way, resp, waitMs }) =>
        `after ${waitMs} ms, ${way} in RESP${resp}: ${JSON.stringify(request.join(' '))}`,
    );
    throw new Error(
      `seed ${seed}, compat ${compat}:\n${lines.join('\n')}\n${(await failureOf(round))?.message}`,
    );
  }
}

/**
 * Returns the write commands for which no generated request changes any data. They need sample arguments in
 * requests.ts.
 */
export function ineffectiveCommands(): readonly string[] {
  const { engine, payloads } = seeded(undefined);
  const snapshot = engine.snapshot();
  const connection = new EngineConnection(engine);
  let effects = 0;
  engine.on('effect', () => effects++);
  const writes = dataCommands(engine.core).filter(({ mask }) => (mask & FLAGS.write) !== 0);
  const isEffective = (request: Request): boolean => {
    effects = 0;
    for (const argv of [['MULTI'], request, ['EXEC']]) connection.call(argv);
    if (effects === 0) return false;
    engine.restore(snapshot);
    return true;
  };
  return writes
    .filter(
      (command) => !sampleOf(requestsFor(command, payloads), { seed: 1, numRuns: 60 }).some(isEffective),
    )
    .map(({ fullName }) => fullName);
}

export function seeded(compat: CompatServer | undefined) {
  const engine = new Engine({ ...(compat && { compat }), world: new ManualWorld({ startMs: START_MS }) });
  const connection = new EngineConnection(engine);
  for (const request of SEED_DATA) connection.call(request);
  const dump = (...argv: [string, string]) => (engine.callBuffer(...argv) as Buffer).toString('latin1');
  const keys = (engine.call('KEYS', '*1') as string[]).sort().map((key) => dump('DUMP', key));
  return { engine, payloads: { keys, functions: dump('FUNCTION', 'DUMP') } };
}

function generateSteps({ compat, seed, samples }: Search): readonly Step[] {
  const { engine, payloads } = seeded(compat);
  const requests = dataCommands(engine.core).flatMap((command, index) => {
    // Reads can only expire keys, and a flush leaves little for the following steps to do.
    const isRare = (command.mask & FLAGS.write) === 0 || command.name.startsWith('flush');
    return sampleOf(requestsFor(command, payloads), {
      seed: seed + index,
      numRuns: Math.ceil(samples / (isRare ? 10 : 1)),
    });
  });
  const world = new ManualWorld({ seed });
  const pick = <Item>(...items: Item[]): Item => items[Math.floor(world.random() * items.length)] as Item;
  const steps = requests
    .map((request) => ({ request, place: world.random() }))
    .sort((a, b) => a.place - b.place)
    .flatMap(({ request }) => (world.random() < 0.005 ? [...pick(...DEBUG_REQUESTS), request] : [request]));
  return steps.map((request) => ({
    request,
    way: pick('direct', 'direct', 'transaction', 'script', 'function'),
    resp: pick('2', '3'),
    waitMs: pick(0, 0, 0, 0, 1, 100),
  }));
}

async function play(steps: readonly Step[], compat: CompatServer | undefined): Promise<undefined> {
  const dir = mkdtempSync(join(tmpdir(), 'tidelock-propagation-'));
  const world = new ManualWorld({ startMs: START_MS });
  const options = { ...(compat && { compat }), world };
  try {
    // With a preamble, a rewritten AOF would only be another snapshot.
    const config = { appendfsync: 'no', 'aof-use-rdb-preamble': 'no' };
    await using master = await Engine.open({ ...options, dir, appendonly: true, save: '', config });
    await using replica = new Engine(options);
    (replica.core.replication.get() as InProcessReplication<Core>).replicateFrom(master.core);
    const first = new EngineConnection(master);
    for (const request of SEED_DATA) first.call(request);
    for (const { request, way, resp, waitMs } of steps) {
      world.advance(waitMs);
      // Each step has its own connection, so one that blocks is served by a later step.
      const connection = new EngineConnection(master);
      for (const argv of [['HELLO', resp], ...WAYS[way](request, resp)]) connection.call(argv);
    }
    // Reading deletes expired keys and fields, so the copies are only compared after a first pass.
    describeData(master, 'exact');
    await setImmediate();
    const compare = (title: string, copy: Engine, detail: Detail): void =>
      deepStrictEqual({ [title]: describeData(copy, detail) }, { [title]: describeData(master, detail) });
    const compareLog = async (title: string): Promise<void> => {
      await using copy = new Engine(options);
      deepStrictEqual((await loadAofInto(copy.core, dir, {})).dropped, undefined);
      compare(title, copy, 'propagated');
    };
    compare('replica', replica, 'propagated');
    // A full resync would hide a write that the replica couldn't apply.
    deepStrictEqual(replica.core.stats.unexpectedErrors, 0, 'a command failed on the replica');
    await compareLog('replayed AOF');
    await master.save();
    await using loaded = await Engine.load(join(dir, 'dump.rdb'), options);
    compare('snapshot', loaded, 'exact');
    master.call('BGREWRITEAOF');
    while (`${master.call('INFO', 'persistence')}`.includes('aof_rewrite_in_progress:1'))
      await setImmediate();
    await compareLog('rewritten AOF');
    return undefined;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
