/** Measures each server's CPU time for pipelined Redis commands over TCP. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command, Redis } from 'ioredis';
import {
  isInstalled,
  readCpuMicros,
  type ServerProcess,
  startServerProcess,
  startTidelock,
} from '../part/server-process.ts';
import type { Row } from '../part/table.ts';
import { COMMAND_SUITES, type CommandSuite, createBlob, type Request } from './command-rows.ts';
import { compare, type Filter, type Measure } from './compare.ts';

/** Elements in a collection. */
const SIZES = [10_000, 100_000];
/** A batch repeats its row about as often as the peer manages in this time, so that it includes garbage collection. */
const BATCH_MICROS = 30_000;
const TRIAL_MICROS = 500;
const SETTLE_MS = 1000;
/** A new command makes V8 compile the server's request loop again, which takes longer than a batch. */
const WARM_UP_MICROS = 400_000;
const MAX_LABEL_LENGTH = 70;
const END_MARK = 'the-end-of-the-batch';

export async function* sweepCommands(isSelected: Filter): AsyncGenerator<Row> {
  for (const suite of COMMAND_SUITES)
    for (const size of SIZES) {
      const lines = suite.rows.trim().split('\n');
      const selected = lines.filter((line) => isSelected(labelOf(line, size)));
      if (selected.length === 0) continue;
      if (isInstalled(suite.server)) yield* sweepSuite(suite, selected, size);
      else console.log(`skipped ${selected.length} rows: ${suite.server} is not installed`);
    }
}

const labelOf = (line: string, size: number): string => `redis: ${line.slice(0, MAX_LABEL_LENGTH)} (${size})`;

async function* sweepSuite(suite: CommandSuite, lines: readonly string[], size: number): AsyncGenerator<Row> {
  const ours = await startTidelock();
  const peer = await startServerProcess(suite.server, (port) => ['--port', `${port}`, '--save', '']);
  const seed = suite.seed(size);
  await sendChecked(ours, [...seed, ...(suite.seedOurs?.(size) ?? [])]);
  await sendChecked(peer, seed);
  // Otherwise the first rows would pay for collecting the seeding's garbage.
  await sleep(SETTLE_MS);
  for (const line of lines) {
    const [ourLine = '', peerLine = ourLine] = line.split(' | ');
    const [ourBatch, peerBatch] = [await prepare(ours, ourLine, size), await prepare(peer, peerLine, size)];
    const trialCount = Math.ceil(TRIAL_MICROS / (await peerBatch(1)()));
    const peerMicros = await peerBatch(trialCount)();
    const countFor = (ourMicros: number): number =>
      Math.ceil(BATCH_MICROS / Math.max(peerMicros, ourMicros / 10));
    let count = trialCount;
    for (let usedMicros = 0; usedMicros < WARM_UP_MICROS;) {
      const micros = await ourBatch(count)();
      usedMicros += micros * count;
      count = countFor(micros);
    }
    const measures = { ours: ourBatch(count), peer: peerBatch(count), warmUps: 0 };
    yield* compare({ label: labelOf(line, size), peerName: suite.server, ...measures });
  }
  ours.stop();
  peer.stop();
}

/** Checks that the row succeeds, and returns a function that builds a measurement of `count` repetitions. */
async function prepare(
  server: ServerProcess,
  line: string,
  size: number,
): Promise<(count: number) => Measure> {
  const expand = async (word: string): Promise<string | Buffer> => {
    if (word === '$BLOB') return createBlob(size);
    if (!word.startsWith('$DUMP:')) return word;
    return (await sendChecked(server, [['DUMP', word.slice('$DUMP:'.length)]]))[0] as Buffer;
  };
  const requests = await Promise.all(
    line.split(' ; ').map((text) => Promise.all(text.split(' ').map(expand))),
  );
  await sendChecked(server, requests);
  const encoded = Buffer.concat(requests.map(encode));
  return (count) => async () =>
    (await measureBatch(server, Buffer.alloc(count * encoded.length, encoded))) / count;
}

/** @throws ReplyError if a request fails, because an error is cheaper than the work that should be measured */
async function sendChecked({ port }: ServerProcess, requests: readonly Request[]): Promise<unknown[]> {
  const client = new Redis(port);
  try {
    return await Promise.all(requests.map(([name, ...args]) => client.callBuffer(String(name), args)));
  } finally {
    client.disconnect();
  }
}

function encode([name, ...args]: Request): Buffer {
  return Buffer.from(new Command(String(name), args).toWritable(undefined as never));
}

/** Doesn't parse the replies, so that the client takes little time from the server. */
async function measureBatch({ port, pid }: ServerProcess, batch: Buffer): Promise<number> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  const before = await readCpuMicros(pid);
  socket.write(batch);
  socket.write(encode(['ECHO', END_MARK]));
  let tail = '';
  for await (const chunk of socket) {
    tail = (tail + chunk.toString('latin1', Math.max(0, chunk.length - 64))).slice(-64);
    if (tail.endsWith(`${END_MARK}\r\n`)) return (await readCpuMicros(pid)) - before;
  }
  throw new Error('the server closed the connection');
}
