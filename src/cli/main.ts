#!/usr/bin/env node
/** The `tidelock` command: defines the subcommands, each of which has a folder or file of its own. */
import { Command } from 'commander';
import { retainPackageFiles } from '../base/package-files.ts';
import { VERSION } from '../base/package-version.ts';
import { addBundle } from './bundle/command.ts';
import { addCluster } from './cluster/command.ts';
import { addCoverage } from './coverage/command.ts';
import { addDebug } from './debug/command.ts';
import { addDefinitions } from './definitions/command.ts';
import { addDump } from './dump/command.ts';
import { addEval } from './eval/command.ts';
import { addExec } from './exec/command.ts';
import { addLab } from './lab/command.ts';
import { addLint } from './lint/command.ts';
import { addLock, addLocks } from './lock/command.ts';
import { addLsp } from './lsp/command.ts';
import { addPlay } from './play/command.ts';
import { addPortable } from './portable/command.ts';
import { addProfile } from './profile/command.ts';
import { addRace } from './race/command.ts';
import { addSentinel } from './sentinel/command.ts';
import { addServe } from './serve/command.ts';
import { endWithReader, fail, hideSecrets } from './terminal/output.ts';

const program = new Command('tidelock')
  .description('Redis Lua scripting and distributed locks for Node, with the server in the box.')
  .version(VERSION)
  .enablePositionalOptions()
  .configureOutput({ outputError: (text, write) => write(hideSecrets(text)) })
  .showHelpAfterError('(add --help to see what is possible)')
  .addHelpText(
    'after',
    `
Examples:
  tidelock serve                                   a server on 127.0.0.1:6379, in memory
  tidelock serve --port 7000 --requirepass secret  with a password
  tidelock exec -- npm test                        run a command with a temporary server in REDIS_URL
  tidelock lock migrate -- npm run migrate         run a command under a distributed lock
  tidelock cluster --replicas 1                    a Redis Cluster of six nodes, from port 7000 on
  tidelock eval script.lua key1 key2 , arg1        a script on an engine of its own
  tidelock eval --url redis://127.0.0.1:6379 script.lua key1 , arg1
  tidelock debug script.lua key1 , arg1            a script line by line, forward and back
  tidelock play                                    the same in the browser, as you type
  tidelock lint                                    mistakes in the Lua scripts below this folder
  tidelock lsp                                     the same and more while you type: an editor starts it
  tidelock definitions types/redis                 what scripts have, for lua-language-server
  tidelock bundle lua --out src/scripts.ts         a typed function for each script, for any client
  tidelock coverage npm test                       which lines of scripts the tests ran
  tidelock portable npm test                       which scripts would fail on a cluster, Dragonfly and others
  tidelock profile script.lua key1 , arg1          in which lines a script spends its time
  tidelock race seats.race.ts                      the callers of a file, in all orders of their commands
  tidelock lab run --library redlock@5             a lock library, judged in a world of faults`,
  );

/** Only the subcommand that is called is loaded: some need much of the engine. For help and wrong names, all are. */
const SUBCOMMANDS: Readonly<Record<string, () => void>> = {
  serve: () => addServe(program),
  exec: () => addExec(program),
  cluster: () => addCluster(program),
  debug: () => addDebug(program),
  eval: () => addEval(program),
  bundle: () => addBundle(program),
  coverage: () => addCoverage(program),
  play: () => addPlay(program),
  portable: () => addPortable(program),
  profile: () => addProfile(program),
  race: () => addRace(program),
  sentinel: () => addSentinel(program),
  lab: () => addLab(program),
  lint: () => addLint(program),
  lock: () => addLock(program),
  locks: () => addLocks(program),
  lsp: () => addLsp(program),
  dump: () => addDump(program),
  definitions: () => addDefinitions(program),
};
const called = process.argv[2] ?? '';
for (const [name, add] of Object.entries(SUBCOMMANDS))
  if (name === called || !Object.hasOwn(SUBCOMMANDS, called)) add();

const isServer = ['serve', 'cluster', 'sentinel', 'play'].includes(called);
if (isServer) retainPackageFiles();
endWithReader({ isServer });
// VS Code starts programs with `node -e 'require(…)'`, where commander would expect other arguments.
program.parseAsync(process.argv, { from: 'node' }).catch(fail);
