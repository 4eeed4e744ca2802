/** Compares the lock scripts with their specification, on a real redis-server. */
import * as fc from 'fast-check';
import { Redis } from 'ioredis';
import { it, onTestFinished } from 'vitest';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { quickOrFull } from '../../support/effort.ts';
import { WITH_ERROR_IN_REPORT } from '../../support/property.ts';
import { oracleAvailable, requireOracle } from '../../support/redis/oracle.ts';
import { SEED } from '../../support/seed.ts';
import { conformance } from './conformance/property.ts';
import { evaluateOnRedis } from './conformance/redis.ts';

it.skipIf(!oracleAvailable)(
  'the lock scripts do what their specification says on redis-server (needs redis-server)',
  { timeout: 1_200_000 },
  async () => {
    const oracle = await requireOracle();
    const redis = new Redis(oracle.port);
    onTestFinished(async () => {
      redis.disconnect();
      await oracle.stop();
    });
    const property = conformance({ scripts: loadScripts(), evaluate: evaluateOnRedis(redis) });
    // Other sequences than those of the embedded engine.
    const seed = Number(SEED) + 1;
    await fc.assert(property, { seed, numRuns: quickOrFull(100, 10_000), ...WITH_ERROR_IN_REPORT });
  },
);
