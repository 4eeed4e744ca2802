import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { createServerFiles, loadUsers } from '../../../src/cli/serve/server-files.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { enterProject } from '../../support/temporary-project.ts';

it.each([
  ['conf/redis.conf', resolve('conf/redis.conf')],
  ['/etc/redis.conf', resolve('/etc/redis.conf')],
  ['-', ''],
  [undefined, ''],
])('INFO reports the absolute path of the configuration file: %s', (configFile, path) => {
  const engine = new Engine();
  engine.core.files = createServerFiles(engine.core, { configFile, aclFile: '' });
  expect(engine.call('INFO', 'server')).toContain(`\r\nconfig_file:${path}\r\n`);
});

it.each([
  ['\tuser a on\t\nuser b\ton', 'users.acl:2 contains a tab'],
  ['user a on\u00a0nopass', 'users.acl:1 contains a no-break space'],
])('names the cause when it refuses the ACL file %j', (text, cause) => {
  enterProject({ 'users.acl': text });
  expect(loadUsers(new Engine().core, 'users.acl')?.causes).toEqual([expect.stringContaining(cause)]);
});

it('reads the users after a comment in an ACL file with bare carriage returns', () => {
  enterProject({ 'users.acl': '# ours\ruser default on >secret\r' });
  const { core } = new Engine({ compat: 'redis-8.8' });
  expect(loadUsers(core, 'users.acl')).toBeUndefined();
  expect(core.users.default.hasNoPassword).toBe(false);
});
