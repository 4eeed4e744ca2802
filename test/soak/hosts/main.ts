/**
 * Runs the manual's shutdown handler and its recipe for hot reloads on real hosts. It needs a build and redis-server.
 *   npm run soak -- hosts [pattern for names] [--project DIRECTORY]
 * `--project` keeps the installed packages, including tidelock, for the next run.
 */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { freePort } from '../../support/redis/guarded-server.ts';
import { requireOracle } from '../../support/redis/oracle.ts';
import { checkNextDev, checkNextStandalone } from './nextjs.ts';
import { Project } from './project.ts';
import { checkNpm, checkPm2, checkTsxWatch } from './supervisors.ts';

const CHECKS: Readonly<Record<string, (project: Project, redis: Redis) => Promise<string>>> = {
  'pm2 reload': checkPm2,
  'npm start': checkNpm,
  'tsx watch': checkTsxWatch,
  'next standalone': checkNextStandalone,
  'next dev': checkNextDev,
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { project: { type: 'string' } },
});
const directory = resolve(values.project ?? mkdtempSync(join(tmpdir(), 'tidelock-hosts-')));
const server = await requireOracle();
const redis = new Redis(server.port, '127.0.0.1');
const project = new Project(directory, { http: await freePort(), redis: server.port });

try {
  if (!existsSync(join(directory, 'node_modules/tidelock'))) await project.install();
  const checks = Object.entries(CHECKS).filter(([name]) => name.match(positionals[0] ?? ''));
  if (checks.length === 0) throw new Error(`No host matches. Choose from: ${Object.keys(CHECKS).join(', ')}`);
  for (const [name, check] of checks) {
    await redis.flushall();
    try {
      console.log(`${name}: ${await check(project, redis)}`);
    } catch (error) {
      console.error(`${name} failed:`, error, project.services.at(-1)?.output.slice(-4_000) ?? '');
      process.exitCode = 1;
    }
    for (const service of project.services.splice(0)) await service.stop('SIGKILL');
  }
} finally {
  redis.disconnect();
  await server.stop();
  if (values.project === undefined) rmSync(directory, { recursive: true, force: true });
}
