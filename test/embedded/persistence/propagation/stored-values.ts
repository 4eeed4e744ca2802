/** Derives requests from the command table that together store every kind of value: one for each option of each write command. */
import type { CompatServer } from '../../../../src/embedded/compat/compat.ts';
import { FLAGS } from '../../../../src/embedded/core/command/command.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { sampleOf } from '../../../support/property.ts';
import { dataCommands, type Request, requestsFor, SEED_DATA } from './requests.ts';
import { seeded } from './round.ts';

const SAMPLES_PER_COMMAND = 60;
const KEY_PATTERN = /^(?:new|[a-z-]+[123])$/;
const OPTION_PATTERN = /^[A-Z][A-Z0-9-]+$/;

const keysOf = (request: Request): Request => request.filter((word) => KEY_PATTERN.test(word));

/** Returns requests that change data, in which every option that was seen to be accepted occurs at least once. */
export function findEffectiveRequests(compat: CompatServer | undefined): readonly Request[] {
  const { engine, payloads } = seeded(compat);
  const snapshot = engine.snapshot();
  const connection = new EngineConnection(engine);
  let hasEffect = false;
  engine.on('effect', () => (hasEffect = true));
  const isEffective = (request: Request): boolean => {
    hasEffect = false;
    for (const argv of [['MULTI'], request, ['EXEC']]) connection.call(argv);
    if (!hasEffect) return false;
    engine.restore(snapshot);
    return true;
  };
  const writes = dataCommands(engine.core).filter(({ mask }) => (mask & FLAGS.write) !== 0);
  return writes.flatMap((command) => {
    const covered = new Set<string>();
    const samples = sampleOf(requestsFor(command, payloads), { seed: 1, numRuns: SAMPLES_PER_COMMAND });
    return samples.filter((request) => {
      const options = request.filter((word) => OPTION_PATTERN.test(word));
      if (options.every((option) => covered.has(option)) || !isEffective(request)) return false;
      for (const option of options) covered.add(option);
      return true;
    });
  });
}

/**
 * Gives each request its own copy of the keys that it needs, so that no request overwrites the result of another.
 * Requests without keys, such as FLUSHALL, come first.
 */
export function isolate(requests: readonly Request[]): readonly Request[] {
  const withKeys = requests.flatMap((request, index) => {
    const keys = keysOf(request);
    if (keys.length === 0) return [];
    const seeds = SEED_DATA.filter((seed) => keysOf(seed).some((key) => keys.includes(key)));
    const rename = (word: string) => (KEY_PATTERN.test(word) ? `${index}:${request[0]}:${word}` : word);
    return [...seeds, request].map((each) => each.map(rename));
  });
  const hasNoKeys = (request: Request) => keysOf(request).length === 0;
  return [...requests.filter(hasNoKeys), ...SEED_DATA.filter(hasNoKeys), ...withKeys];
}
