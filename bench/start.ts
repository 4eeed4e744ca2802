/**
 * Claim: a new process answers its first command and runs its first script quickly, and even faster with a code cache.
 * Whole processes are timed in alternation. The shortest run of each counts, because other load can only add time.
 * Needs the built package. Run: npm run ts -- bench/start.ts
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { printTable, type Row } from './part/table.ts';

/** These are ES modules, because Node itself takes longer for the first `import` in any other kind of program. */
const PROGRAMS = {
  node: '0',
  command: "import { Engine } from './dist/index.js'; new Engine().call('SET', 'a', '1');",
  script:
    "import { Engine } from './dist/index.js'; const engine = new Engine(); engine.call('SET', 'a', '1'); engine.eval('return 1');",
  mock: "import Mock from 'ioredis-mock'; await new Mock().set('a', '1'); process.exit();",
  mockScript:
    "import Mock from 'ioredis-mock'; const mock = new Mock(); await mock.set('a', '1'); await mock.eval('return 1', 0); process.exit();",
} as const;

const RUNS = 40;
/** How long the server idles before the measurement continues. */
const IDLE_MS = 500;

/** Contains a code cache directory for each program. */
const directory = mkdtempSync(join(tmpdir(), 'tidelock-start-'));

function measureProgramMs(program: string, env: NodeJS.ProcessEnv = {}): number {
  const start = performance.now();
  const args = ['--input-type=module', '-e', program];
  execFileSync(process.execPath, args, { stdio: 'ignore', env: { ...process.env, ...env } });
  return performance.now() - start;
}

interface ServerTimes {
  readonly firstReplyMs: number;
  readonly scriptMs: number;
}

/** Times a new server from its start to its first reply, and then its first EVAL. */
async function measureServerTimes(): Promise<ServerTimes> {
  const start = performance.now();
  const server = spawn(process.execPath, ['dist/cli.js', 'serve', '--port', '0'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let log = '';
  while (!/Ready.*:\d+\n/.test(log)) log += (await once(server.stdout, 'data'))[0];
  const socket = connect(Number(/Ready.*:(\d+)\n/.exec(log)?.[1]), '127.0.0.1').setNoDelay();
  const replyMs = async (request: string): Promise<number> => {
    const asked = performance.now();
    socket.write(request);
    await once(socket, 'data');
    return performance.now() - asked;
  };
  await replyMs('PING\r\n');
  const firstReplyMs = performance.now() - start;
  await sleep(IDLE_MS);
  const scriptMs = await replyMs('*3\r\n$4\r\nEVAL\r\n$8\r\nreturn 1\r\n$1\r\n0\r\n');
  socket.destroy();
  server.kill();
  await once(server, 'exit');
  return { firstReplyMs, scriptMs };
}

const timesMsByProgram: Record<string, number[]> = {};
const serverTimings: ServerTimes[] = [];
for (let run = 0; run < RUNS; run++) {
  for (const [name, program] of Object.entries(PROGRAMS)) {
    (timesMsByProgram[name] ??= []).push(measureProgramMs(program));
    (timesMsByProgram[`${name}, kept`] ??= []).push(
      measureProgramMs(program, { NODE_COMPILE_CACHE: join(directory, name) }),
    );
  }
  if (run % 3 === 0) serverTimings.push(await measureServerTimes());
}
rmSync(directory, { recursive: true });

const shortestMs = (name: string): number => Math.min(...timesMsByProgram[name]!);
const nodeStartMs = shortestMs('node');
const firstReplyMs = Math.min(...serverTimings.map((each) => each.firstReplyMs)) - nodeStartMs;
const scriptMs = Math.min(...serverTimings.map((each) => each.scriptMs));
const [command, mock] = [shortestMs('command') - nodeStartMs, shortestMs('mock') - nodeStartMs];
const [script, mockScript] = [
  shortestMs('script') - shortestMs('command'),
  shortestMs('mockScript') - shortestMs('mock'),
];

const [keptNode, keptCommand] = [shortestMs('node, kept'), shortestMs('command, kept')];

/** Builds a row from a time and its limit. */
const buildLimitRow = (label: string, ours: number, peer: number): Row => ({
  label,
  ours,
  peer,
  peerName: 'the aim',
  unit: 'ms',
  better: 'lower',
  targetRatio: 1,
});
const mockRowDefaults = { peerName: 'ioredis-mock', unit: 'ms', better: 'lower', targetRatio: 0.5 } as const;
printTable(`The first moments of a process, over Node alone (${nodeStartMs.toFixed(0)} ms)`, [
  buildLimitRow('import to the first reply', command, 20),
  { label: 'import to the first reply', ours: command, peer: mock, ...mockRowDefaults },
  buildLimitRow('the first EVAL after that', script, 15),
  { label: 'the first EVAL after that', ours: script, peer: mockScript, ...mockRowDefaults },
  buildLimitRow('import to the first reply, with NODE_COMPILE_CACHE', keptCommand - keptNode, 20),
  buildLimitRow(
    'the first EVAL after that, with NODE_COMPILE_CACHE',
    shortestMs('script, kept') - keptCommand,
    15,
  ),
  buildLimitRow('tidelock serve: to the first answer', firstReplyMs, 50),
  buildLimitRow('tidelock serve: the first EVAL, once idle', scriptMs, 5),
]);
