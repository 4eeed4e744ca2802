/**
 * Shuts the server down on a signal, by running SHUTDOWN with the options in `shutdown-on-sigint` or
 * `shutdown-on-sigterm`.
 */
import { bytes, toText } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import type { Core } from '../../embedded/core/core.ts';
import { findParameter, formatParameter } from '../../embedded/core/parameter/parameter.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import { createSynchronousSession } from '../../embedded/engine/synchronous-session.ts';

/** SIGHUP is sent when the terminal closes. SIGBREAK is Ctrl+Break on Windows, which has no SIGTERM. */
const SHUTDOWN_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const;
type Signal = (typeof SHUTDOWN_SIGNALS)[number];

/**
 * Installs the signal handlers that shut the server down, and logs the shutdown. If the server can't save its data, it
 * keeps running, and the next signal tries again.
 */
export function shutDownOnSignal(engine: Engine): void {
  const { core } = engine;
  const { busyScripts } = core.executor;
  let isWaiting = false;
  const stop = (signal: Signal): void => {
    // The engine has already shut down, but something is keeping the process alive.
    if (core.isClosed) process.exit();
    core.log.write('notice', `Received ${signal}, shutting down`);
    if (isWaiting && signal === 'SIGINT') {
      core.log.write('warning', 'You insist... exiting now.');
      process.exit(1);
    }
    if (isWaiting) return;
    isWaiting = true;
    if (busyScripts.script?.hasWritten() === false) busyScripts.script.stop('The server is shutting down');
    const end = (isReady: boolean): void => {
      isWaiting = false;
      if (isReady) shutDown(core, signal);
    };
    busyScripts.runWhenIdle(() => {
      const isNow = shutdownOptionsFor(core, signal).includes('now');
      const caughtUp = core.replication.ifCreated?.replicas.drainBeforeShutdown({ isNow });
      if (caughtUp === undefined) end(true);
      else void caughtUp.then((isReady) => busyScripts.runWhenIdle(() => end(isReady)));
    });
  };
  process.once('exit', (code) => {
    if (code === 0) core.log.write('notice', 'Bye bye');
  });
  for (const signal of SHUTDOWN_SIGNALS) process.on(signal, stop);
}

function shutDown(core: Core, signal: Signal): void {
  const { log, executor, commands } = core;
  const argv = ['SHUTDOWN', ...shutdownOptionsFor(core, signal)].map(bytes);
  const reply = executor.execute(
    createSynchronousSession(core),
    commands.findIgnoringRenames('shutdown'),
    argv,
  );
  if (!(reply instanceof ErrorReply)) return;
  log.write('warning', 'Errors trying to shut down the server. Check the logs for more information.');
  log.write('warning', `The server is still running: ${toText(reply.text)}`);
}

/** Returns the SHUTDOWN options for a signal. An in-memory server gets none, because it has nothing to save. */
function shutdownOptionsFor({ config }: Core, signal: Signal): readonly string[] {
  const parameter = findParameter(`shutdown-on-${signal}`);
  const value = parameter === undefined ? 'default' : formatParameter(config, parameter);
  return value === 'default' || config.dir === '' ? [] : value.split(' ');
}
