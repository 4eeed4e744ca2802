/**
 * Applications that create their own client can be explored unmodified, because `load` reloads their modules for each
 * call.
 */
import { symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { explore } from '../../../../src/race.ts';
import { canCreateLinks } from '../../../support/platform.ts';
import { ROOT } from '../../../support/project-files.ts';
import { messageOf, oneSeat as setup } from '../../../support/race/reserve.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

interface App {
  reserve(passenger: string): Promise<boolean>;
}

const clients = [({ reserve }: App) => reserve('alice'), ({ reserve }: App) => reserve('bob')];

it.each([new URL('./app/seats.ts', import.meta.url), 'test/test-tools/race/load/app/seats.ts'])(
  'finds a race in an application loaded from %s',
  async (load) => {
    const message = await messageOf(explore({ load, setup, clients }));
    expect(message).toMatch(/^Race condition: the calls returned \[true, true\]/);
    expect(message).toContain('RPUSH passengers "alice 1" → 2');
  },
);

it("reports the path that it tried if the file in `load` doesn't exist", async () => {
  await expect(explore({ load: './seats.ts', clients })).rejects.toThrow(
    /^load: there is no file .*seats\.ts\. A path is relative to the working directory/,
  );
});

const TAKE = "export const take = async () => { await redis.set('n', Number(await redis.get('n')) + 1); };";
const PROJECT = {
  'base.json': '{ "compilerOptions": { "paths": { "@/*": ["./*"], }, /* comment */ } }',
  'tsconfig.json':
    '\ufeff{ "extends": "./base", "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
  'client.ts': "import { Redis } from 'ioredis';\nexport const client = new Redis({ lazyConnect: true });",
  'connected.ts':
    "import { client } from './client';\nexport const ready = ['é', await client.connect(), client][2];",
  'alias.ts': `import { client as redis } from '@/client';\n\ninterface Erased {}\n${TAKE}`,
  'await.ts': `import { ready } from './connected';\n\nconst redis = ready;\n${TAKE}`,
  'loop.ts': `import { client } from './client';\nlet redis; for await (const a of [Promise.resolve([client])])\n  for await (const b of a) redis = b;\n${TAKE}`,
  'injection.ts': `import { client } from './client'; Reflect.metadata = (name, value) => (target) => { target[name] = value; };
    class Store { readonly redis = client; } const service = (target) => target; @service class Counter { constructor(readonly store: Store) {} }
    const { redis } = new Counter(new Counter['design:paramtypes'][0]()).store; delete Reflect.metadata;\n${TAKE}`,
};

it.each(['alias.ts', 'await.ts', 'loop.ts', 'injection.ts'])(
  'loads %s and reports the source line of the race',
  async (name) => {
    // Without a link to node_modules, the project has to be inside the checkout.
    const isLinked = canCreateLinks('junction');
    const directory = createTemporaryDirectory('tidelock-load-', isLinked ? tmpdir() : ROOT);
    if (isLinked) symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'), 'junction');
    for (const [file, text] of Object.entries(PROJECT)) writeFileSync(join(directory, file), text);
    const take = (app: { take(): unknown }) => app.take();
    const message = await messageOf(explore({ load: join(directory, name), clients: [take, take] }));
    expect(message).toMatch(/^Race condition: n is 1/);
    expect(message).toContain(`${name}:4\n`);
  },
);
