/**
 * Discards the log output of a simulated process: the console, the standard streams, and files that it appends to. So
 * loggers run unchanged, and thousands of runs print nothing.
 */
import { Console } from 'node:console';
import { Writable } from 'node:stream';
import type { World } from '../../../base/world.ts';
import { refuse } from './not-simulated.ts';

export const STDOUT_FD = 1;
export const STDERR_FD = 2;
/** The descriptor of every log file. */
const LOG_FILE_FD = 3;

const CONSOLE_METHODS = [...Object.keys(Console.prototype), 'profile', 'profileEnd', 'timeStamp'];

/** Replacements for the files of loggers that need more than appending. */
const LOGGER_REPLACEMENTS: readonly (readonly [file: RegExp, createExports: () => unknown])[] = [
  // Starts a worker thread for the transports of pino 7 and later.
  [/\/node_modules\/pino\/lib\/transport\.js$/, () => () => createLogStream()],
  // Rotates the files of winston-daily-rotate-file, and keeps a list of them on disk.
  [
    /\/node_modules\/file-stream-rotator\/FileStreamRotator\.js$/,
    () => ({ getStream: () => createLogStream() }),
  ],
];

const ignore = () => {};

export function createSilentConsole(): object {
  return { ...Object.fromEntries(CONSOLE_METHODS.map((name) => [name, ignore])), Console };
}

export function createLogStream(fd = LOG_FILE_FD): Writable {
  const stream = new Writable({ write: (_, __, done) => done() });
  return Object.assign(stream, { fd, isTTY: false, flushSync: ignore });
}

/** Returns the exports that replace a logger's file, or undefined if the file works as it is. */
export function findLoggerReplacement(file: string): unknown {
  const path = file.replaceAll('\\', '/');
  return LOGGER_REPLACEMENTS.find(([pattern]) => pattern.test(path))?.[1]();
}

/** The synchronous functions of `node:fs` with which loggers write. Other writes are refused, as they may be read back. */
export const LOG_FILE_FUNCTIONS = {
  appendFileSync: ignore,
  mkdirSync: ignore,
  fsyncSync: ignore,
  closeSync: ignore,
  openSync: (_: unknown, flags: unknown) => (flags === 'a' ? LOG_FILE_FD : refuse('fs.open')),
  writeSync: (_: unknown, data: unknown) => Buffer.byteLength(data as string | Buffer),
};

/** `fs.createWriteStream`, for files that are opened for appending. */
export function openLogFileStream(world: World, options?: { readonly flags?: string }): Writable {
  if (options?.flags !== 'a') refuse('fs.createWriteStream');
  const stream = createLogStream();
  world.defer(() => {
    stream.emit('open', LOG_FILE_FD);
    stream.emit('ready');
  });
  return stream;
}
