/**
 * Byte-for-byte connection tests. Sends the same packets to tidelock and redis-server, and compares everything they
 * return. The connection id in HELLO is ignored.
 */
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { type Oracle, oracleAvailable, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { encodeCall } from '../../../support/wire/resp-frame.ts';

/**
 * Each packet is sent once the previous one has been answered. These get no immediate reply, so the next follows after a pause.
 * Their scenarios have the same result if the server reads both packets at once.
 */
const UNANSWERED_PACKET = /^(BLPOP|CLIENT REPLY OFF)/;
const PAUSE_MS = 4;
/** A sentinel request that gets a reply in every mode. The output before that reply is what a scenario compares. */
const LAST = 'PING <fin>\r\n';

const packet = (text: string): string => `${text.split(' | ').join('\r\n')}\r\n`;
const HELLO = 'HELLO 3';
/** Encodes the same requests as RESP arrays, as clients send them. */
const arrays = (text: string): string =>
  text
    .split(' | ')
    .map((line) => encodeCall(line.split(' ')))
    .join('');

/**
 * Scenarios that leave the connection open and end with the sentinel request. ` | ` separates the lines of one packet.
 */
const open: readonly (readonly [title: string, ...packets: string[]])[] = [
  ['continues a pipeline after rejected requests', 'FOO | GET | PING | SET a | ECHO x'],
  ['runs a transaction that spans several packets', 'MULTI', 'INCR n | INCR n', 'EXEC | DEL n'],
  ['allows SELECT inside a transaction', 'SELECT 3 | MULTI | SELECT 4 | SET a 1 | EXEC | DEL a'],
  ['ignores empty requests', ' | *0 | *-1 |  | PING'],
  ['matches command names case-insensitively', 'eChO a | echo b | ECHO c'],
  ['treats names that only resemble HTTP as unknown commands', 'host | hosts: | post: | postx'],
  ['sends no replies after CLIENT REPLY OFF', 'CLIENT REPLY OFF | PING | FOO | CLIENT REPLY ON | PING'],
  ['skips one answer', 'CLIENT REPLY SKIP | PING | PING'],
  [
    'skips one reply after two consecutive CLIENT REPLY SKIP',
    'CLIENT REPLY SKIP | CLIENT REPLY SKIP | PING | PING',
  ],
  [
    'handles CLIENT REPLY SKIP followed by OFF',
    'CLIENT REPLY SKIP | CLIENT REPLY OFF | PING | CLIENT REPLY ON',
  ],
  [
    'handles CLIENT REPLY OFF followed by SKIP',
    'CLIENT REPLY OFF | CLIENT REPLY SKIP | PING | CLIENT REPLY ON | PING',
  ],
  ['replies to CLIENT REPLY ON even after SKIP', 'CLIENT REPLY SKIP | CLIENT REPLY ON | PING'],
  [
    'applies CLIENT REPLY SKIP to MULTI, but not to the commands after it',
    'CLIENT REPLY SKIP | MULTI | PING | EXEC',
  ],
  [
    'applies CLIENT REPLY SKIP to the delayed reply of a blocking command',
    'CLIENT REPLY SKIP | BLPOP nokey 0.01 | PING',
  ],
  [
    'sends no timeout reply after CLIENT REPLY OFF',
    'CLIENT REPLY OFF | BLPOP nokey 0.01',
    'CLIENT REPLY ON | PING',
  ],
  ['confirms SUBSCRIBE even after CLIENT REPLY SKIP', 'CLIENT REPLY SKIP | SUBSCRIBE c d | PING'],
  [
    'confirms UNSUBSCRIBE without subscriptions even after CLIENT REPLY SKIP',
    'CLIENT REPLY SKIP | UNSUBSCRIBE | PING',
  ],
  ['applies CLIENT REPLY SKIP to an error from SUBSCRIBE', 'CLIENT REPLY SKIP | SUBSCRIBE | PING'],
  [
    'confirms every kind of subscription after CLIENT REPLY OFF',
    `${HELLO} | CLIENT REPLY OFF | SUBSCRIBE a b | UNSUBSCRIBE a | SSUBSCRIBE s | PSUBSCRIBE p* | PING`,
    'SUNSUBSCRIBE | PUNSUBSCRIBE | CLIENT REPLY ON | PING',
  ],
  [
    'delivers pub/sub messages after CLIENT REPLY OFF',
    `${HELLO} | SUBSCRIBE c | CLIENT REPLY OFF | PUBLISH c x`,
    'CLIENT REPLY ON | PUBLISH c y',
  ],
  [
    'delivers pub/sub messages after CLIENT REPLY SKIP',
    `${HELLO} | SUBSCRIBE c | CLIENT REPLY SKIP | PUBLISH c x`,
  ],
  [
    'orders its own published message and the PUBLISH reply in the same way',
    `${HELLO} | SUBSCRIBE c | PSUBSCRIBE c* | PUBLISH c x`,
  ],
  [
    'delivers a pub/sub message to a blocked client',
    `${HELLO} | SUBSCRIBE c | PUBLISH c w | BLPOP nokey 0.02 | PUBLISH c x`,
  ],
  ['delays pipelined requests behind a blocking command', 'BLPOP nokey 0.02 | PING | ECHO a', 'ECHO b'],
  ['cannot unblock itself with a pipelined push', 'BLPOP own 0.02 | RPUSH own x | DEL own'],
  ['delays requests during CLIENT PAUSE', 'CLIENT PAUSE 20 | PING | PING'],
  [
    'serves reads during CLIENT PAUSE WRITE',
    'CLIENT PAUSE 20 WRITE | GET a | MULTI | SET a 1 | EXEC | DEL a',
  ],
  [
    'rejects most commands while subscribed',
    'SUBSCRIBE a | SUBSCRIBE a b | GET x | PING | UNSUBSCRIBE a b | GET x',
  ],
  ['subscribes inside a transaction', 'MULTI | SUBSCRIBE c d | EXEC | GET a | PING'],
  ['clears its subscriptions and transaction on RESET', `${HELLO} | SUBSCRIBE a | MULTI | RESET | PING`],
  ['switches back to RESP2 on RESET', `${HELLO} | RESET | GET none`],
  ['turns replies back on with RESET', `${HELLO} | CLIENT REPLY OFF | RESET | PING`],
  [
    'requires AUTH as soon as it applies in the middle of a pipeline',
    arrays('CONFIG SET requirepass pw | PING | RESET | GET a | AUTH pw | GET a | RESET | AUTH pw | PING'),
    arrays('CONFIG SET requirepass nothing | PING'),
    'CONFIG SET requirepass ""',
  ],
  ['is unaffected by CLIENT KILL with an unknown id', 'CLIENT KILL ID 1000000 | PING'],
];

/** Scenarios after which the server closes the connection. */
const closing: readonly (readonly [title: string, ...packets: string[]])[] = [
  ['QUIT, after the replies to earlier requests', 'PING | QUIT | PING'],
  ['QUIT with arguments', 'QUIT now | PING'],
  ['QUIT inside a transaction', 'MULTI | SET a 1 | QUIT | EXEC'],
  ['QUIT pipelined behind a blocking command', 'BLPOP nokey 0.02 | QUIT', 'PING'],
  ['QUIT after publishing a message to itself', `${HELLO} | SUBSCRIBE c | PUBLISH c x | QUIT | PUBLISH c y`],
  ['an HTTP POST, without any reply to the requests in its packet', 'PING | POST / HTTP/1.1 | PING'],
  ['an HTTP Host: header, without a reply', 'GET / HTTP/1.1 | Host: localhost'],
  ['POST at the start of a packet', 'PING', 'post | PING'],
  ['HOST: sent as a RESP array', 'PING', `${encodeCall(['HOST:', 'x'])}PING`],
  ['POST inside a transaction', 'MULTI', 'POST | EXEC'],
  ['POST from a subscriber', 'SUBSCRIBE a', 'POST | PING'],
  ['CLIENT KILL of itself, after the reply', 'CLIENT KILL TYPE normal SKIPME no | PING'],
  ['a protocol error', 'PING | *1 | +PING | PING', 'PING'],
  ['an array length of ":", the character after 9', 'PING', `*:\r\n$4\r\nECHO\r\n${'$1\r\na\r\n'.repeat(9)}`],
  ['a protocol error inside a transaction', 'MULTI | SET a 1 | *x'],
  ['a protocol error from a subscriber', 'SUBSCRIBE c | *x'],
  // Newer servers only resume parsing when more data arrives.
  ...(REFERENCE_COMPAT === 'redis-7.0'
    ? [['a protocol error pipelined behind a blocking command', 'BLPOP nokey 0.02', '*1 | +'] as const]
    : []),
  ['an inline request with an unbalanced quote', 'PING | SET "a | PING'],
];

/** Matches the connection id and the patch version in HELLO. The installed server may be a later patch release. */
const NUMBERS = /(\$2\r\nid\r\n:|\$\d\r\n\d\.\d\.)\d+/g;

function talk(port: number, packets: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    const send = (i: number): void => {
      const next = packets[i];
      if (next === undefined) return;
      socket.write(next, 'latin1');
      if (UNANSWERED_PACKET.test(next)) setTimeout(send, PAUSE_MS, i + 1);
      else socket.once('data', () => send(i + 1));
    };
    socket.setNoDelay(true);
    socket.on('connect', () => send(0));
    socket.on('data', (chunk: Buffer) => {
      text += chunk.latin1Slice();
      if (text.includes('<fin>')) socket.end();
    });
    socket.on('error', () => {}); // A request may still be in flight when the server closes the connection.
    socket.on('close', () => resolve(text.replace(NUMBERS, '$1N')));
  });
}

describe.skipIf(!oracleAvailable)(
  'a connection, compared byte for byte with redis-server (needs redis-server)',
  () => {
    let oracle: Oracle;
    const engine = new Engine({ compat: REFERENCE_COMPAT });
    let port = 0;
    beforeAll(async () => {
      oracle = await requireOracle();
      port = (await engine.listen()).port;
    });
    afterAll(async () => {
      await engine.close();
      await oracle.stop();
    });

    async function compare(packets: readonly string[]): Promise<void> {
      const [ours, theirs] = await Promise.all([port, oracle.port].map((target) => talk(target, packets)));
      expect(ours).toBe(theirs);
    }

    it.each(open)('%s', async (_title, ...packets) => {
      const sent = packets.map(packet);
      await compare([...sent.slice(0, -1), `${sent.at(-1)}${LAST}`]);
    });

    describe('is closed by', () => {
      it.each(closing)('%s', (_title, ...packets) => compare(packets.map(packet)));
    });

    it('sends no more replies once a half-closed client blocks', async () => {
      for (const target of [port, oracle.port]) {
        const socket = connect({ port: target, host: '127.0.0.1', allowHalfOpen: true });
        let text = '';
        socket.on('data', (chunk: Buffer) => (text += chunk.latin1Slice()));
        socket.end('PING\r\nBLPOP nokey 5\r\nPING\r\n');
        await new Promise((resolve) => socket.once('end', resolve));
        expect(text).toBe('+PONG\r\n');
      }
    });
  },
);
