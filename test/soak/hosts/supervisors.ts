/** The shutdown handler under programs that stop and restart a process. */
import assert from 'node:assert/strict';
import { readProjectFile } from '../../support/project-files.ts';
import { type Project, readSample, waitFor } from './project.ts';

const SERVICE = readProjectFile('examples/24-service.ts').replace('checkout/checkout.ts', 'checkout.mjs');
const CHECKOUT = readProjectFile('examples/checkout/checkout.ts');

export async function checkPm2(project: Project): Promise<string> {
  project.write('checkout.mjs', CHECKOUT);
  project.write('service.mjs', SERVICE);
  const responses: string[] = [];
  let isLoading = true;
  let resets = 0;
  const sendRequests = async (buyer: number) => {
    for (let id = 1; isLoading; id++) {
      const seat = buyer * 100 + (id % 100) + 1;
      const send = () => project.request('PUT', `/orders/${seat}/seats/${seat}`);
      const response = await send();
      // As the recipe says, a request can meet a keep-alive connection that is just being closed.
      const isReset = /ECONNRESET|other side closed/.test(response);
      resets += Number(isReset);
      responses.push(isReset ? await send() : response);
    }
  };
  try {
    // PGlite takes seconds to start, and PM2 must keep the old process until the new one listens.
    const timeouts = ['--kill-timeout', '30000', '--listen-timeout', '60000'];
    await project.run('pm2', 'start', 'service.mjs', '--instances', '2', ...timeouts);
    await waitFor('the service', async () => (await project.request('GET', '/')).startsWith('404'));
    const load = Promise.all([0, 1, 2, 3, 4, 5, 6, 7].map(sendRequests));
    for (let count = 0; count < 5; count++) await project.run('pm2', 'reload', 'service');
    isLoading = false;
    await load;
  } finally {
    isLoading = false;
    await project.run('pm2', 'kill');
  }
  assert.deepEqual(
    responses.filter((response) => !response.startsWith('200')),
    [],
  );
  return `all ${responses.length} requests succeeded during 5 reloads, ${resets} of them on a second connection`;
}

export async function checkNpm(project: Project): Promise<string> {
  const handler = readSample('docs/recipes/shutdown.md', 'stopWorkers');
  project.write('worker/package.json', '{ "scripts": { "start": "exec node main.mjs" } }');
  project.write(
    'worker/main.mjs',
    `${readSample('docs/recipes/nextjs.md', '// locks.ts')}${handler}
    const { setTimeout: sleep } = await import('node:timers/promises');
    let isStopping = false;
    const stopWorkers = () => ((isStopping = true), job);
    const job = locks.acquire('first').then(async (lock) => {
      console.log('job started');
      while (!isStopping) await sleep(10);
      await sleep(300);
      await locks.using('second', () => console.log('job finished'));
      await lock.release();
    });`,
  );
  for (let count = 0; count < 10; count++) {
    const service = project.start('npm', 'start', '--prefix', 'worker');
    await service.untilPrinted('job started');
    await service.stop(count % 2 === 0 ? 'SIGTERM' : 'SIGINT');
    assert.match(service.output, /job finished/);
  }
  return 'a job with two locks finished in 10 of 10 shutdowns';
}

export async function checkTsxWatch(project: Project): Promise<string> {
  const save = (version: number) =>
    project.write(
      'watched.mjs',
      `${SERVICE}process.on('exit', (code) => console.log('exit ${version} with', code));`,
    );
  project.write('checkout.mjs', CHECKOUT);
  save(1);
  const service = project.start('tsx', 'watch', '--clear-screen=false', 'watched.mjs');
  for (const version of [1, 2, 3]) {
    await service.untilPrinted('Listening', version);
    assert.match(await project.request('PUT', `/orders/${version}/seats/${version}`), /^200/);
    save(version + 1);
    await service.untilPrinted(`exit ${version} with 0`);
  }
  return 'the service exited by itself after each of 3 saves';
}
