/** The locks and their commands behind a real sharding proxy: twemproxy (Debian's `nutcracker`) with two shards. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Redlock } from '../../../src/redlock.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import {
  findOnPath,
  freePort,
  type GuardedServer,
  startGuarded,
} from '../../support/redis/guarded-server.ts';
import { type RedisProcess, startServers } from '../../support/redis/redis-process.ts';
import { until } from '../../support/until.ts';

const cli = await buildCommandLine();
const binary = findOnPath('nutcracker');

describe.runIf(binary !== undefined)('behind twemproxy (needs nutcracker on the PATH)', () => {
  let shards: RedisProcess[];
  let proxy: GuardedServer;
  let url: string;

  beforeAll(async () => {
    shards = await startServers(2);
    const port = await freePort();
    const dir = mkdtempSync(join(tmpdir(), 'tidelock-twemproxy-'));
    const config = join(dir, 'nutcracker.yml');
    const servers = shards.map((shard, index) => `    - 127.0.0.1:${shard.port}:1 shard${index}\n`).join('');
    const pool = `  listen: 127.0.0.1:${port}\n  redis: true\n  hash: murmur\n  hash_tag: "{}"\n`;
    writeFileSync(config, `locks:\n${pool}  servers:\n${servers}`);
    // twemproxy prints nothing when it is ready, and by default uses a fixed log file and statistics port.
    const command = `echo starting; exec ${binary} -c ${config} -o ${dir}/log -a 127.0.0.1 -s ${await freePort()}`;
    const words = ['sh', '-c', command];
    proxy = await startGuarded({ title: 'twemproxy', words, dir, ready: 'starting' });
    url = `redis://127.0.0.1:${port}`;
    await until(
      'twemproxy to listen',
      async () => (await cli.run(['lock', 'a', '--url', url, '-n', 'true'])).code === 0,
    );
  });
  afterAll(() => Promise.all([proxy, ...shards].map((server) => server.stop())));

  it('runs each job once, whichever other jobs are due at the same moment', async () => {
    const jobs = Array.from({ length: 8 }, (_, index) => `job-${index}`);
    const runs: string[] = [];
    for (const first of jobs.keys()) {
      // twemproxy closes the connection on INFO and CLIENT.
      const redis = new Redis(url, { enableReadyCheck: false, disableClientInfo: true });
      const locks = new Redlock([redis]);
      const rotated = [...jobs.slice(first), ...jobs.slice(0, first)];
      await Promise.all(
        rotated.map((job) => locks.runOnce(job, { periodMs: 3_600_000 }, () => runs.push(job))),
      );
      await locks.close();
      redis.disconnect();
    }
    expect(runs.sort()).toEqual(jobs);
    for (const shard of shards) expect(await shard.keys('lock:due:*')).not.toEqual([]);
  });

  it('tells you to run tidelock locks on each shard', async () => {
    expect(await cli.run(['locks', '--url', url])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('once for each server behind it'),
    });
  });
});
