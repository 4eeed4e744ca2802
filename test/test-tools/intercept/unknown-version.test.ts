/** A hook throws if the private API that it relies on is missing, instead of being silently skipped. */
import { expect, it } from 'vitest';
import { Patches } from '../../../src/test-tools/intercept/base/patches.ts';
import type { CommandRouter } from '../../../src/test-tools/intercept/base/router.ts';
import { CLIENT_LIBRARIES } from '../../../src/test-tools/intercept/redis/libraries.ts';
import { Servers } from '../../../src/test-tools/testing/servers.ts';

const MESSAGE = /tidelock can't hook into .* It supports (ioredis|node-redis) \d/;
const MODULES = CLIENT_LIBRARIES.flatMap(({ modules }) => modules);

class Unknown {
  on_connect(): void {}
}

it.each(MODULES.filter(({ intercept }) => intercept !== undefined))(
  'explore throws for an unsupported version of $file',
  ({ intercept }) => {
    const exports = { default: Unknown, RedisClient: Unknown };
    expect(() =>
      intercept?.({ exports, getSiblingExports: () => exports }, {} as CommandRouter, new Patches()),
    ).toThrow(MESSAGE);
  },
);

it.each(MODULES.filter(({ redirect }) => redirect !== undefined))(
  'tidelock/register throws for an unsupported version of $file',
  ({ redirect }) => {
    expect(() => {
      const exported = { default: class extends Unknown {} };
      redirect?.(exported, () => new Servers().router);
      Reflect.construct(exported.default, [[]]);
    }).toThrow(MESSAGE);
  },
);
