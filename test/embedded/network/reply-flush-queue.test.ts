import { connect, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';

it('when many clients connect at once, the first cannot starve the last', async () => {
  const engine = new Engine();
  const { port } = await engine.listen({ port: 0 });
  const sockets: Socket[] = [];
  const replies = Array.from({ length: 40 }, () => 0);
  const repliesToFirst = new Promise<number>((resolve) => {
    for (let client = 0; client < replies.length; client++) {
      const socket = connect(port, '127.0.0.1', () => socket.write('PING\r\n'));
      sockets.push(socket);
      socket.on('data', () => {
        replies[client] = replies[client]! + 1;
        if (replies.includes(0)) socket.write('PING\r\n');
        else resolve(replies[0]!);
      });
    }
  });
  expect(await repliesToFirst).toBeLessThanOrEqual(3);
  for (const socket of sockets) socket.destroy();
  await engine.close();
});
