import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { addLuaImports } from '../../../src/test-runners/jest/lua-config.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const root = createTemporaryDirectory();

it('writes the types that ts-jest needs for a script that is imported through an alias', () => {
  mkdirSync(join(root, 'scripts'));
  for (const name of ['buy.lua', 'unused.lua']) writeFileSync(join(root, 'scripts', name), 'return 1');
  writeFileSync(join(root, 'tsconfig.json'), '{}');
  writeFileSync(join(root, 'shop.ts'), "import { buy } from '@lua/buy.lua';");
  addLuaImports(
    { rootDir: root, transform: { '\\.ts$': 'ts-jest' } },
    { root, preset: {}, transformer: 'transformer' },
    {},
  );
  expect(readdirSync(join(root, 'scripts'))).toEqual(['buy.lua', 'buy.lua.d.ts', 'unused.lua']);
});
