/** The lab tests a NestJS service as it is, with its decorators and path aliases. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { BasicLock, ClientAdapter } from '../../../src/lab.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';
import { ROOT } from '../../support/project-files.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const COMPILER_OPTIONS = {
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  paths: { '@/*': ['./*'] },
};

const writeService = (release: string) => `import { Inject, Injectable, Logger } from '@nestjs/common';
import { Redis } from 'ioredis';
import { Settings } from '@/settings';
import { REDIS } from '@/tokens';
@Injectable()
export class LockService {
  private readonly logger = new Logger(LockService.name);
  constructor(@Inject(REDIS) private readonly redis: Redis, settings?: Settings) {}
  async acquire({ resource, ttlMs }: { resource: string; ttlMs: number }) {
    return (await this.redis.set(resource, crypto.randomUUID(), 'PX', ttlMs, 'NX')) && resource;
  }
  async release(key: string) {
    ${release}
  }
}`;

const adapter: ClientAdapter<BasicLock> = {
  name: 'LockService',
  fenced: false,
  client: 'ioredis',
  readLock: (resource, holder) => ({ resource, holder }),
  startOn: ({ require, clients }) => {
    const { LockService } = require('@/lock.service') as { LockService: new (redis: unknown) => BasicLock };
    return new LockService(clients[0]);
  },
};

async function check(release: string, level: 'port' | 'socket', startOn = adapter.startOn) {
  const directory = createTemporaryDirectory();
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'), 'junction');
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
  writeFileSync(join(directory, 'tokens.ts'), "export const REDIS = 'redis';");
  writeFileSync(join(directory, 'settings.ts'), 'export class Settings {}');
  writeFileSync(join(directory, 'lock.service.ts'), writeService(release));
  return (await runSuite({ ...adapter, startOn }, { directory, level, seeds: 1 })).errors;
}

it.each(['port', 'socket'] as const)('finds an unsafe release at the %s level', async (level) => {
  const errors = await check('await this.redis.del(key);', level);
  expect(errors.clean).toBeUndefined();
  expect(errors.deadline?.message).toContain('its key is no longer in Redis');
});

it.each([
  ["doesn't load a module that the service only imports for its types", [], 'Object'],
  ['puts a class in the decorator metadata if the adapter has loaded it', ['@/settings'], 'Settings'],
])('%s', async (_, preloaded, typeName) => {
  const names = new Set<string>();
  await check('', 'port', (context) => {
    for (const name of preloaded) context.require(name);
    const service = adapter.startOn(context);
    const getMetadata = Reflect.get(Reflect, 'getMetadata');
    names.add(getMetadata('design:paramtypes', service.constructor)[1].name);
    return service;
  });
  expect([...names]).toEqual([typeName]);
});

it('reports a programming error at its line in the TypeScript source', async () => {
  const errors = await check('await this.redis.watch(key);', 'port');
  expect(errors.exclusion?.message).toMatch(/watch is not a function\n +at .*lock\.service\.ts:13:22\n/);
});
