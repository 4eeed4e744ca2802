import { expect, it } from 'vitest';
import type { ByteString } from '../../../src/base/bytes.ts';
import { rewriteConfiguration } from '../../../src/cli/serve/config-rewrite.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

it.each([
  ['+@read +@write -@dangerous', '-@all +@read +@write -@dangerous'],
  ['+@all -@admin +config|get', '+@all -@admin +config|get'],
  ['+get (~x:* +@stream)', '-@all +get (~x:* resetchannels -@all +@stream)'],
])(
  'CONFIG REWRITE writes the ACL rules %s in a form that redis-server 7.0 can read too',
  (rules, written) => {
    const engine = new Engine();
    engine.call('ACL', 'SETUSER', 'worker', 'on', 'nopass', ...(rules.match(/\(.*\)|\S+/g) ?? []));
    const lines = rewriteConfiguration('' as ByteString, engine.core, false).split('\n');
    expect(lines).toContain(`user worker on nopass resetchannels ${written}`);
  },
);

it('CONFIG REWRITE writes save "" for a server without save points, because a file implies the default ones', () => {
  const { core } = new Engine();
  const rewrite = (): readonly string[] => rewriteConfiguration('' as ByteString, core, true).split('\n');
  expect(rewrite()).toContain('save ""');
  core.config.save = '3600 1 300 100 60 10000';
  expect(rewrite().filter((line) => line.startsWith('save'))).toEqual([]);
});

it('CONFIG REWRITE drops a requirepass that ACL SETUSER has cancelled, because the next start would refuse it', () => {
  const engine = new Engine({ password: 'secret' });
  const rewrite = () =>
    rewriteConfiguration('# ours\rrequirepass secret\n' as ByteString, engine.core, false);
  expect(rewrite().match(/requirepass/g)).toHaveLength(1);
  engine.call('ACL', 'SETUSER', 'default', 'nopass');
  expect(rewrite()).not.toContain('requirepass');
});
