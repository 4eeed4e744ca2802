import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import {
  findScriptPackages,
  readPackageNameAndVersion,
} from '../../../../src/script-tools/project/origin/installed-package.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

let root: string;
beforeEach(() => {
  root = createTemporaryDirectory();
});

function install(name: string, program: string, manifest: object = { keywords: ['redis'] }): void {
  const directory = join(root, 'node_modules', name);
  mkdirSync(join(directory, 'dist'), { recursive: true });
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ name, version: '1.2.3', ...manifest }));
  writeFileSync(join(directory, 'dist/index.js'), program);
}

it('finds the package that contains a script, however its string literals are escaped', () => {
  const script =
    "local count = redis.call('incr', KEYS[1])\nif count > tonumber(ARGV[1]) then return 0 end\nreturn 1";
  install('other', 'module.exports = "local count = redis.call(1)"');
  install('@scope/limiter', `module.exports = ${JSON.stringify(script)}`);
  const elsewhere = "return redis.call('get', 'what no package has')";
  const found = [...findScriptPackages([script, elsewhere, 'return 1'], join(root))];
  expect(found.map(([text, directory]) => [text, readPackageNameAndVersion(directory)])).toEqual([
    [script, '@scope/limiter 1.2.3'],
  ]);
});

it("skips packages whose package.json doesn't mention Redis", () => {
  const script = "return redis.call('hgetall', KEYS[1], tonumber(ARGV[1]))";
  install('plain', script, {});
  expect(findScriptPackages([script], root).size).toBe(0);
});

it("doesn't match a package that only contains scattered fragments of a script", () => {
  install(
    'other',
    `"return redis.call('HGET', KEYS[1], 'limit')"; /* ${'-'.repeat(80)} */ 'GET'; 'config'; // ')'`,
  );
  expect(findScriptPackages(["return redis.call('GET', 'config')"], root).size).toBe(0);
});
