/** Commands for monitoring the server, plus LOLWUT. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as commandLog from './observe/command-log.ts';
import * as latency from './observe/latency.ts';
import * as lolwut from './observe/lolwut/lolwut.ts';
import * as monitor from './observe/monitor.ts';
import * as slowLog from './observe/slow-log.ts';

export const observeCommands: readonly Command[] = collectCommands(
  commandLog,
  latency,
  lolwut,
  monitor,
  slowLog,
);
