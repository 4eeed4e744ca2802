/**
 * The entry point for all long-running tests: `npm run fuzz -- lua --seconds 60`, and likewise `npm run soak` and
 * `npm run lab`. Without a name, it lists the available ones. Unless SEED is set, each run draws a new seed.
 */
import { randomInt } from 'node:crypto';
import { fileURLToPath, pathToFileURL } from 'node:url';

const RUNS: Readonly<Record<string, Readonly<Record<string, readonly [file: string, what: string]>>>> = {
  fuzz: {
    requests: ['../embedded/fuzz/main.ts', 'random requests, compared with redis-server'],
    lua: ['../vm/fuzz/lua-main.ts', "random Lua programs, compared with redis-server's EVAL"],
    compile: [
      '../vm/fuzz/compile-main.ts',
      'malformed Lua, which must not crash, hang or escape into JavaScript',
    ],
    wire: ['../embedded/wire/fuzz-decoder.ts', 'corrupted RESP streams'],
    rest: ['../embedded/upstash/fuzz-request.ts', "corrupted requests in Upstash's REST protocol"],
    json: ['../embedded/json/fuzz-json.ts', 'corrupted JSON and paths, which must be parsed or rejected'],
    rdb: [
      '../embedded/persistence/load/fuzz-load.ts',
      'corrupted RDB files, which must be loaded or rejected',
    ],
    propagation: [
      '../embedded/persistence/propagation/main.ts',
      'random commands: a replica, a snapshot and the AOF equal the master',
    ],
    foreign: [
      '../embedded/replication/fuzz-foreign-writes.ts',
      "a real server's AOF and stream: applied exactly, or refused",
    ],
    errors: [
      '../script-tools/lint/corpus/error-main.ts',
      'lint errors in public scripts, compared with their labels',
    ],
    mistakes: [
      '../script-tools/lint/corpus/mistake-main.ts',
      'mistakes injected into public scripts, of which lint must find 90%',
    ],
  },
  soak: {
    tests: ['tests-main.ts', 'all three test suites, with every case and their longest searches'],
    'lock-setups': [
      '../locks/redlock/setups/main.ts',
      'locks in every pair of API, deployment, option and fault',
    ],
    chaos: [
      'chaos/main.ts',
      'every kind of lock on servers that are stalled, killed and wiped, with redlock 5 as a control',
    ],
    hosts: ['hosts/main.ts', "the manual's shutdown and reload recipes under PM2, npm, tsx and Next.js"],
    memory: ['memory-main.ts', 'a server that is always at its maxmemory limit'],
    replies: [
      '../embedded/engine/large-reply/main.ts',
      'every command on data that fills a quarter of the heap',
    ],
    takeover: [
      '../embedded/persistence/lock/takeover/main.ts',
      'two engines on one directory, paused and killed at every step',
    ],
    replication: [
      '../embedded/replication/walk/main.ts',
      "a random walk through writes and faults: every replica ends with its master's data",
    ],
    races: ['race-main.ts', 'the race explorer, compared with brute force on generated programs'],
    'race-applications': ['race-applications.ts', 'the race explorer, on racy and fixed applications'],
    crash: [
      'crash-main.ts',
      'a server with an AOF, and restores of its directory, that are killed repeatedly',
    ],
  },
  lab: {
    ours: ['lab-main.ts', "tidelock's locks, within their assumptions"],
    model: ['../locks/model/main.ts', 'an exhaustive search of the lock protocol, within bounds'],
    swarm: ['../locks/model/swarm/main.ts', 'long random walks through the same model'],
    'script-mutants': [
      '../locks/model/mutation/script-main.ts',
      'mechanical mutants of the lock scripts, against the model checker',
    ],
    'client-mutants': ['../locks/model/mutation/client-main.ts', "the same for the lock client's TypeScript"],
    mutants: ['mutant-main.ts', "tidelock's locks without each safeguard, which the lab must notice"],
    defects: ['defect-main.ts', 'known defects of published libraries, found by search'],
    determinism: ['determinism-main.ts', 'the same seed gives the same history'],
  },
};

const [kind = '', name = '', ...rest] = process.argv.slice(2);
const runs = RUNS[kind] ?? {};
const found = runs[name];
if (found === undefined) {
  for (const [each, [, what]] of Object.entries(runs))
    console.error(`npm run ${kind} -- ${each.padEnd(15)} ${what}`);
  process.exit(2);
}
process.env.SEED ||= String(randomInt(2 ** 30));
if (!rest.includes('--seed')) console.log(`SEED=${process.env.SEED}`);
const url = new URL(found[0], import.meta.url);
// Each script reads its own arguments, and some only run if they are the main module.
process.argv.splice(1, process.argv.length, fileURLToPath(url), ...rest);
await import(pathToFileURL(fileURLToPath(url)).href);
