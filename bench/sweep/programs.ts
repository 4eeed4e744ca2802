/** Measures the CPU time of whole processes, with their children: each subcommand, and each import. */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { findFreePort, readCpuMicros } from '../part/server-process.ts';
import type { Row } from '../part/table.ts';
import { compare, type Filter } from './compare.ts';
import { createProject, type Project } from './project.ts';

interface Program {
  /** Shell commands. `tidelock` is the installed command, and `$SCALE`, `$PORT` and `$REDIS` are set. */
  readonly ours: string;
  readonly peer: string;
  /** For servers: matches the output once either is ready. */
  readonly ready?: RegExp;
  /** Set if the work doesn't depend on the scale. */
  readonly isFixed?: true;
}

const SCALES = [1, 10];
const MAX_PEER_NAME_LENGTH = 30;
/** The baseline where no other tool does the job. */
const NODE = 'node -e 0';
const TESTS = 'REDIS_URL=$REDIS node test.mjs';
const CHECK_RDB = 'redis-check-rdb data/dump.rdb';
const CALL = 'lua/show0.lua show , $((SCALE * 100))';
const CLI_EVAL = `redis-cli -u $REDIS --eval ${CALL}`;
const REDIS_SERVER = "redis-server --port $PORT --save ''";
const IDLE_NODE = `node -e 'console.log("Ready"); setTimeout(() => {}, 9000)'`;

const SUBCOMMANDS: readonly Program[] = [
  { ours: '--help', peer: NODE, isFixed: true },
  { ours: '--version', peer: NODE, isFixed: true },
  { ours: `eval ${CALL}`, peer: NODE },
  { ours: `eval --url $REDIS ${CALL}`, peer: `${NODE}; ${CLI_EVAL}` },
  { ours: `debug ${CALL} < debugger.txt`, peer: NODE },
  { ours: 'explain app.log', peer: NODE },
  { ours: 'play lua --port $PORT', peer: IDLE_NODE, ready: /Ready|http:/ },
  { ours: 'bundle lua --out scripts.ts; rm scripts.ts', peer: NODE },
  // The dash keeps the input open, as an editor does.
  { ours: 'lsp --stdio < <(cat editor.txt -)', peer: IDLE_NODE, ready: /Ready|"id":"last"/ },
  { ours: 'definitions types; rm -r types', peer: NODE, isFixed: true },
  { ours: 'lint lua', peer: NODE },
  { ours: 'lint lua/show0.lua', peer: NODE },
  ...['exec', 'coverage', 'portable', 'profile'].map((name) => ({
    ours: `${name} -- node test.mjs`,
    peer: TESTS,
  })),
  { ours: 'fuzz -- node test.mjs $SCALE', peer: `${TESTS} $SCALE` },
  { ours: 'lock report --url $REDIS -- true', peer: `flock package.json ${NODE}`, isFixed: true },
  { ours: 'locks --url $REDIS', peer: `${NODE}; redis-cli -u $REDIS --scan --pattern 'lock:*'` },
  { ours: 'pause-locks 1ms --url $REDIS', peer: NODE, isFixed: true },
  { ours: 'resume-locks --url $REDIS', peer: NODE, isFixed: true },
  ...['data', 'hashes'].map((directory) => ({
    ours: `serve --port $PORT --save '' --dir ${directory}`,
    peer: `${REDIS_SERVER} --dir ${directory}`,
    ready: /Ready to/,
  })),
  { ours: 'cluster --port 0', peer: IDLE_NODE, ready: /ready/i, isFixed: true },
  { ours: 'sentinel --port 0 --server-port 0', peer: IDLE_NODE, ready: /ready/i, isFixed: true },
  { ours: 'race visits.race.mjs', peer: TESTS },
  { ours: 'lab run --library tidelock --seeds $SCALE', peer: NODE },
  { ours: 'dump data/dump.rdb', peer: CHECK_RDB },
  { ours: 'check data/dump.rdb', peer: CHECK_RDB },
  {
    ours: 'restore data/dump.rdb --dir copy; rm -r copy',
    peer: `${CHECK_RDB}; cp data/dump.rdb copy; rm copy`,
  },
];

function listImports(): readonly Program[] {
  const paths = Object.keys(JSON.parse(readFileSync('package.json', 'utf8')).exports);
  const peers: Readonly<Record<string, string>> = {
    '.': 'ioredis-mock',
    './ioredis': 'ioredis-mock',
    './redis': 'redis',
    './redlock': 'redlock',
    './node-redlock': 'redlock',
  };
  const load = (name: string): string => `node --input-type=module -e 'import "${name}"'`;
  return paths
    .filter((path) => !/\*|\.json$/.test(path))
    .map((path) => ({
      ours: load(`tidelock${path.slice(1)}`),
      peer: load(peers[path] ?? 'node:os'),
      isFixed: true,
    }));
}

export async function* sweepPrograms(isSelected: Filter): AsyncGenerator<Row> {
  const shorten = (command: string): string =>
    /"(.*)"'$/.exec(command)?.[1] ?? command.split(/ [<-]{1,2}port| </)[0]!;
  const programs = [
    ...SUBCOMMANDS.map((each) => ({ ...each, name: `cli: ${each.ours}`, ours: `${TIDELOCK} ${each.ours}` })),
    ...listImports().map((each) => ({ ...each, name: `import: ${shorten(each.ours)}` })),
  ];
  for (const scale of SCALES) {
    let project: Project | undefined;
    for (const { name, ours, peer, ready, isFixed } of programs) {
      const label = isFixed ? name : `${name} (×${scale})`;
      if ((isFixed && scale > 1) || !isSelected(label)) continue;
      const context = { project: (project ??= await createProject(scale)), scale, ready };
      const measures = { ours: () => measureShell(ours, context), peer: () => measureShell(peer, context) };
      const peerName = peer === IDLE_NODE ? NODE : shorten(peer).slice(0, MAX_PEER_NAME_LENGTH);
      yield* compare({ label, peerName, ...measures, warmUps: scale === 1 ? 2 : 1 });
    }
    project?.redis.stop();
  }
}

const TIDELOCK = 'node node_modules/tidelock/dist/cli.js';

async function measureShell(
  command: string,
  {
    project,
    scale,
    ready,
  }: { readonly project: Project; readonly scale: number; readonly ready?: RegExp | undefined },
): Promise<number> {
  // A minimal environment, because variables such as NODE_EXTRA_CA_CERTS triple Node's own start-up time.
  const env = {
    PATH: process.env.PATH,
    TIDELOCK_TEST: '1',
    SCALE: String(scale),
    PORT: String(await findFreePort()),
    REDIS: `redis://127.0.0.1:${project.redis.port}`,
  };
  const options = { cwd: project.directory, env };
  if (ready !== undefined)
    return measureUntilReady(spawn('bash', ['--norc', '-c', `exec ${command}`], options), ready);
  const script = `set -e; TIMEFORMAT='%3U %3S'; time { ${command}; } >&2`;
  const { stderr } = await promisify(execFile)('bash', ['--norc', '-c', script], {
    ...options,
    maxBuffer: Infinity,
  });
  const [user, system] = stderr.trimEnd().split('\n').at(-1)!.split(' ');
  return (Number(user) + Number(system)) * 1e6;
}

async function measureUntilReady(server: ChildProcessWithoutNullStreams, ready: RegExp): Promise<number> {
  const exited = once(server, 'exit');
  let output = '';
  try {
    for await (const chunk of server.stdout.iterator({ destroyOnReturn: false }))
      if (ready.test((output += chunk))) return await readCpuMicros(server.pid as number);
    throw new Error(`the server exited before it was ready: ${output}${server.stderr.read() ?? ''}`);
  } finally {
    server.kill();
    await exited;
  }
}
