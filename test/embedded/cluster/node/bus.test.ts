import { describe, expect, it } from 'vitest';
import { Bus } from '../../../../src/embedded/cluster/node/bus.ts';
import type { Message } from '../../../../src/embedded/cluster/state/message.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { nodeAddress } from '../../../../src/embedded/topology/cluster-node.ts';

const A = nodeAddress('127.0.0.1', 1);
const B = nodeAddress('127.0.0.1', 2);

/** No-op callbacks that these tests never trigger. */
const IDLE = { migrations: { addToHistory: () => {} }, promoteToMaster: () => {}, takeSlots: () => {} };

/** Creates two nodes. `received` lists the message types that B has received. */
function pair() {
  const { core } = new Engine();
  const bus = new Bus();
  const received: string[] = [];
  const fromA = bus.attach({ ...IDLE, address: A, core, receive: () => {} });
  const b = { ...IDLE, address: B, core, receive: ({ type }: Message) => void received.push(type) };
  bus.attach(b);
  const send = (type: 'auth-ack' | 'mfstart'): void => fromA.send(B, { type } as Message);
  return { bus, b, fromA, send, received };
}

describe('in-process cluster bus', () => {
  it('delivers messages in the order they were sent', () => {
    const { bus, send, received } = pair();
    send('mfstart');
    send('auth-ack');
    expect(received).toEqual([]);
    bus.deliverQueued();
    expect(received).toEqual(['mfstart', 'auth-ack']);
  });

  it('delivers automatically once the sending command has finished', async () => {
    const { send, received } = pair();
    send('mfstart');
    await Promise.resolve();
    expect(received).toEqual(['mfstart']);
  });

  it('drops messages sent over a disconnected link', () => {
    const { bus, fromA, send, received } = pair();
    bus.cutLink(B, A);
    send('mfstart');
    bus.deliverQueued();
    expect([fromA.isConnected(B), received]).toEqual([false, []]);
    bus.heal();
    send('auth-ack');
    bus.deliverQueued();
    expect([fromA.isConnected(B), received]).toEqual([true, ['auth-ack']]);
  });

  it('drops messages sent to a detached node', () => {
    const { bus, b, send, received } = pair();
    bus.detach(b);
    send('mfstart');
    bus.deliverQueued();
    expect(received).toEqual([]);
  });
});
