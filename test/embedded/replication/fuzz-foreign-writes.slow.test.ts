import { expect, it, onTestFinished } from 'vitest';
import { sampleCases } from '../../support/effort.ts';
import { isInstalled, requireOracle } from '../../support/redis/oracle.ts';
import { SEED } from '../../support/seed.ts';
import { fuzzForeignWrites, SERVER_ARGS } from './fuzz-foreign-writes.ts';

const ROUNDS = 30;

for (const server of sampleCases(['redis-server-8', 'redis-server-8.8'] as const, 1))
  it.skipIf(!isInstalled(server))(
    `applies redis-server's AOF and replication stream exactly, or rejects them (needs ${server}, seed ${SEED})`,
    async () => {
      const oracle = await requireOracle(SERVER_ARGS, { server });
      onTestFinished(() => oracle.stop());
      const { exact } = await fuzzForeignWrites(oracle, { seed: Number(SEED), rounds: ROUNDS });
      expect(Math.min(exact.aof, exact.replica)).toBeGreaterThan(0);
    },
  );
