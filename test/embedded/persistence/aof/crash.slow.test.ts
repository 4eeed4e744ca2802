/** Tests that a killed server loses no acknowledged writes. `npm run soak -- crash` runs the same test for longer. */
import { beforeAll, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { buildCommandLine, type CommandLine } from '../../../support/cli/command-line.ts';
import { quickOrFull } from '../../../support/effort.ts';
import { SEED } from '../../../support/seed.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { runCrashLoop } from './crash-loop.ts';

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

it.each([
  ['everysec', quickOrFull(5, 14)],
  ['default', quickOrFull(4, 14)],
  ['always', quickOrFull(3, 6)],
] as const)(
  'loses no acknowledged write with appendfsync %s when killed %i times',
  async (appendfsync, kills) => {
    const dir = createTemporaryDirectory();
    const world = new ManualWorld({ seed: Number(SEED) });
    const confirmed = await runCrashLoop({
      tidelock,
      dir,
      kills,
      appendfsync,
      random: () => world.random(),
    });
    expect(confirmed, `seed ${SEED}`).toBeGreaterThan(kills);
  },
  120_000,
);
