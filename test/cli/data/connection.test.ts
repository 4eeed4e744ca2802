import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import { connect } from '../../../src/cli/data/connection.ts';
import { parseServerUrl } from '../../../src/cli/data/server-url.ts';

it('rejects with a clear error if the port speaks HTTP', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const remote = await connect(
      parseServerUrl(`redis://127.0.0.1:${(server.address() as AddressInfo).port}`),
      {},
    );
    await expect(remote.call([bytes('PING')])).rejects.toThrow('not in the Redis protocol');
  } finally {
    server.close();
  }
});
