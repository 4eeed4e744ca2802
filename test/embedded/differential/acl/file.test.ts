/** Runs ACL LOAD and ACL SAVE on the same files in redis-server and tidelock. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createServerFiles } from '../../../../src/cli/serve/server-files.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const dir = createTemporaryDirectory();
const path = join(dir, 'users.acl');

/**
 * Omits two cases: redis-server 7.0.15 crashes on an unterminated selector, and stops replying after one that closes
 * `default`.
 */
const FILES = [
  'user a  on',
  '  user a on  \n\n',
  'user a\ton',
  'user',
  'USER a on',
  '# comment',
  'user a b c',
  'user a "on"',
  'user a on >x y\r',
  'user a +foo bar +@nope',
  'user a (+foo)',
  'user a +@read (~x +get) (~y* %R~z &c +@write)',
  'user a #12',
  'user a <x',
  'user a ~* ~b',
  'user a &* &b',
  'user a on\nuser a off',
  'user a on >x +@read ~* (+set ~a)\nuser default on nopass ~* +@all',
];

it.runIf(oracleAvailable)(
  'ACL LOAD and ACL SAVE reply like redis-server and result in the same users',
  async () => {
    writeFileSync(path, '');
    const oracle = await requireOracle(['--aclfile', path]);
    const engine = new Engine({ compat: REFERENCE_COMPAT });
    engine.core.files = createServerFiles(engine.core, { configFile: undefined, aclFile: path });
    const ours = await engine.listen();
    const clients = [
      await RawConnection.connect(oracle.port),
      await RawConnection.connect(ours.port),
    ] as const;
    try {
      for (const file of FILES) {
        const seen = [];
        for (const client of clients) {
          writeFileSync(path, `${file}\n`);
          const replies = await client.pipeline([
            ['ACL', 'LOAD'],
            ['ACL', 'LIST'],
            ['ACL', 'SAVE'],
          ]);
          seen.push([file, ...replies, readFileSync(path, 'latin1')]);
        }
        expect(seen[1]).toEqual(seen[0]);
      }
    } finally {
      for (const client of clients) client.close();
      await engine.close();
      await oracle.stop();
    }
  },
);
