/** Changes a process's user with `setuid()`. */
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runProgram } from '../../../support/program.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

it.skipIf(process.getuid?.() !== 0)(
  'the error explains that the directory belongs to another user (needs root)',
  async () => {
    const dir = createTemporaryDirectory();
    chmodSync(dir, 0o555);
    const said = await runProgram(`
    import { Engine } from 'tidelock';
    await (await Engine.open({ dir: ${JSON.stringify(join(dir, 'own'))} })).close();
    process.setuid(65534);
    for (const dir of ${JSON.stringify([dir, join(dir, 'new')])})
      await Engine.open({ dir }).catch((error) => console.log(error.message));`);
    expect(said.split('\n')).toEqual([
      `${dir} cannot be written: permission denied (it belongs to user 0, and this process runs as user 65534)`,
      `${join(dir, 'new')} cannot be created: permission denied`,
      '',
    ]);
  },
);
