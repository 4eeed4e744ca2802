/** Hooks for node-redis 2.6 to 3.1, which bee-queue, rsmq and older session stores use. */
import {
  expectMembers,
  findPrototype,
  type LoadedModule,
  type RedisLibrary,
  wrapConnect,
} from '../base/library.ts';
import type { Patches } from '../base/patches.ts';
import type { ClientControl, CommandRouter } from '../base/router.ts';

export const LEGACY_NODE_REDIS: RedisLibrary = {
  packages: ['redis'],
  isConnectFrame: (file, functionName) => file.endsWith('/index.js') && /\bcreate_stream$/.test(functionName),
  modules: [{ file: 'index.js', intercept: interceptCommands }],
};

function interceptCommands({ exports }: LoadedModule, router: CommandRouter, patches: Patches): void {
  const prototype = findPrototype(exports, 'RedisClient');
  // Many packages have a name that starts with `redis`, and an index.js.
  if (prototype === undefined || !('on_connect' in prototype)) return;
  expectMembers('node-redis 2.6 to 6', prototype, ['create_stream', 'internal_send_command']);
  patches.wrap(prototype, 'create_stream', wrapConnect(router));
  patches.wrap(
    prototype,
    'internal_send_command',
    (sendCommand) =>
      function (this: LegacyClient, command: { command: string; args: readonly unknown[] }) {
        const send = () => sendCommand.call(this, command);
        const argv = () => [command.command, ...command.args];
        return router.intercept(createLegacyControl(this), { name: command.command, argv, send }) || send();
      },
  );
}

interface LegacyClient {
  ready: boolean;
  connected: boolean;
  retry_timer: NodeJS.Timeout | null;
  readonly closing: boolean;
  create_stream(): void;
}

function createLegacyControl(client: LegacyClient): ClientControl {
  return {
    client,
    isReady: () => client.ready,
    isClosed: () => client.closing,
    reconnect: () => {
      if (client.retry_timer) clearTimeout(client.retry_timer);
      Object.assign(client, { ready: false, connected: false, retry_timer: null });
      client.create_stream();
    },
  };
}
