/** Records the requests that undici's `MockAgent` answers. They open no socket, and publish no diagnostics. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Library } from '../../intercept/base/library.ts';
import { formatContent } from '../runtime/format-value.ts';
import type { UnlistedRequests } from './unlisted-requests.ts';

const REAL_REQUEST_CHANNEL = 'undici:request:create';

export const UNDICI: Library<UnlistedRequests> = {
  packages: ['undici'],
  modules: [
    {
      file: 'lib/mock/mock-agent.js',
      intercept({ exports }, requests, patches) {
        let realCount = 0;
        const countReal = () => realCount++;
        subscribe(REAL_REQUEST_CHANNEL, countReal);
        patches.onUndo(() => unsubscribe(REAL_REQUEST_CHANNEL, countReal));
        patches.intercept(Object(exports.prototype), 'dispatch', (dispatch, agent, args) => {
          const { method = 'GET', origin, path, body: given } = Object(args[0]);
          const before = realCount;
          const result = dispatch.apply(agent, args);
          // A request that the agent passes on is recorded at its socket.
          if (realCount > before) return result;
          const hasContent = typeof given === 'string' || given instanceof Uint8Array;
          const body = hasContent ? formatContent(Buffer.from(given)) : '';
          requests.recordHiddenRequest({ method, url: `${Object(origin).origin ?? origin}${path}`, body });
          return result;
        });
      },
    },
  ],
};
