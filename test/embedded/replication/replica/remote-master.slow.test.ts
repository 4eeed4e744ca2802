/** Tests misbehaving masters: the replica keeps and serves its data, and retries. */
import { createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { infoOf } from '../../../support/replication/engines.ts';
import { startEngine } from '../../../support/replication/servers.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { until } from '../../../support/until.ts';

/** The reply line that announces a full sync and precedes the snapshot. */
const FULL = `+FULLRESYNC ${'a'.repeat(40)} 0\r\n`;

/** The replies before PSYNC: to PING, and to REPLCONF with the replica's port, capabilities and version. */
const HANDSHAKE_REPLIES = ['+PONG\r\n', '+OK\r\n', '+OK\r\n', '+OK\r\n'];

/**
 * Starts a server that sends these replies to a replica's requests in order, and optionally closes the connection after
 * the last one.
 */
async function startMaster(answers: readonly string[], closes: boolean) {
  const sockets = new Set<Socket>();
  let connections = 0;
  const server = createServer((socket) => {
    sockets.add(socket);
    connections++;
    let next = 0;
    socket.on('error', () => {});
    socket.on('data', () => {
      const answer = answers[next++];
      if (answer !== undefined) socket.write(answer, 'latin1');
      if (next >= answers.length && closes) socket.end();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  const stop = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  };
  const send = (text: string): void => {
    for (const socket of sockets) socket.write(text, 'latin1');
  };
  return { port, stop, send, count: () => connections };
}

it.each([
  ['closes the connection at once', [''], true],
  ['speaks another protocol', ['HTTP/1.1 400 Bad Request\r\n\r\n'], false],
  ['is not ready', [...HANDSHAKE_REPLIES, '-NOMASTERLINK no\r\n'], false],
  ['answers PSYNC with nonsense', [...HANDSHAKE_REPLIES, '+WHATEVER\r\n'], false],
  ['sends no snapshot', [...HANDSHAKE_REPLIES, `${FULL}hello\r\n`], false],
  ['breaks off in the snapshot', [...HANDSHAKE_REPLIES, `${FULL}$1000\r\nREDIS0010`], true],
  ['sends a damaged snapshot', [...HANDSHAKE_REPLIES, `${FULL}$12\r\nREDIS0010xyz`], false],
  [
    'ends the snapshot elsewhere',
    [
      ...HANDSHAKE_REPLIES,
      `${FULL}$EOF:${'m'.repeat(40)}\r\nREDIS0010\xff${'\0'.repeat(8)}${'n'.repeat(40)}`,
    ],
    false,
  ],
  [
    'sends what is no command',
    [...HANDSHAKE_REPLIES, `${FULL}$18\r\nREDIS0010\xff${'\0'.repeat(8)}*x\r\n`],
    false,
  ],
] as const)('the replica retries if its master %s', async (title, answers, closes) => {
  const { engine } = await startEngine();
  engine.call('SET', 'k', 'v');
  const master = await startMaster(answers, closes);
  onTestFinished(() => master.stop());
  engine.call('REPLICAOF', '127.0.0.1', master.port);
  await until('a second attempt', () => master.count() > 1);
  const keepsData = title !== 'sends what is no command';
  expect(engine.call('GET', 'k')).toBe(keepsData ? 'v' : null);
  await master.stop();
  const real = new Engine();
  onTestFinished(() => real.close());
  real.call('SET', 'k', 'real');
  await real.listen({ port: master.port });
  await until('a good master to be followed', () => infoOf(engine).master_link_status === 'up');
  expect(engine.call('GET', 'k')).toBe('real');
});

it('a wrong masterauth is logged, and the replica connects once it is corrected', async () => {
  const { port } = await startEngine({ password: 'secret' });
  const { engine } = await startEngine();
  const lines: string[] = [];
  engine.on('log', ({ message }) => lines.push(message));
  engine.call('CONFIG', 'SET', 'masterauth', 'wrong');
  engine.call('REPLICAOF', '127.0.0.1', port);
  await until('the refusal', () =>
    lines.some((line) => line.includes('Unable to AUTH to MASTER: -WRONGPASS')),
  );
  engine.call('CONFIG', 'SET', 'masterauth', 'secret');
  await until('the engine to follow', () => infoOf(engine).master_link_status === 'up');
});

it('authenticates with a password that is not ASCII', async () => {
  const { port } = await startEngine({ password: 'voilà' });
  const { engine } = await startEngine({ config: { masterauth: 'voilà' } });
  engine.call('REPLICAOF', '127.0.0.1', port);
  await until('the engine to follow', () => infoOf(engine).master_link_status === 'up');
  expect(infoOf(engine).role).toBe('slave');
});

it('a server told to replicate itself keeps its master link down', async () => {
  const { engine, port } = await startEngine();
  const lines: string[] = [];
  engine.on('log', ({ message }) => lines.push(message));
  engine.call('REPLICAOF', '127.0.0.1', port);
  await until('the refusal', () => lines.some((line) => line.includes('NOMASTERLINK')));
  expect(infoOf(engine).master_link_status).toBe('down');
  engine.call('REPLICAOF', 'NO', 'ONE');
  expect(engine.call('SET', 'k', 'v')).toBe('OK');
});

it('a replica reconnects after repl-timeout if its master never answers the TLS handshake', async () => {
  const master = await startMaster([], false);
  onTestFinished(master.stop);
  const world = new ManualWorld();
  const { engine } = await startEngine({ world, config: { 'repl-timeout': 5 } });
  engine.call('CONFIG', 'SET', 'tls-replication', 'yes', 'tls-ca-cert-dir', createTemporaryDirectory());
  engine.call('REPLICAOF', '127.0.0.1', master.port);
  await until('a second connection', () => {
    if (master.count() > 0) world.advance(1000);
    return master.count() > 1;
  });
  expect(infoOf(engine).master_link_status).toBe('down');
});

it.each([
  ['before it answers PSYNC', '', FULL],
  ['while it saves the snapshot', FULL, ''],
])('a replica waits beyond repl-timeout for a master that sends keepalives %s', async (_, before, after) => {
  const master = await startMaster([...HANDSHAKE_REPLIES, `${before}\n`], false);
  onTestFinished(master.stop);
  const world = new ManualWorld();
  const { engine } = await startEngine({ world, config: { 'repl-timeout': 3 } });
  engine.call('REPLICAOF', '127.0.0.1', master.port);
  let sentBytes = `${HANDSHAKE_REPLIES.join('')}${before}\n`.length;
  for (let second = 0; second < 10; second++) {
    await until('the keepalive', () => engine.core.stats.masterBytes === sentBytes);
    world.advance(1000);
    master.send('\n');
    sentBytes++;
  }
  master.send(`${after}$18\r\nREDIS0010\xff${'\0'.repeat(8)}`);
  await until('the sync', () => infoOf(engine).master_link_status === 'up');
  expect(master.count()).toBe(1);
});
