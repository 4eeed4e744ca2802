/** The command of `tidelock lock` never outlives its lock, whatever happens to the processes involved. */
import { spawn } from 'node:child_process';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { buildCommandLine, captureOutput, type RunningProcess } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

const cli = await buildCommandLine();
const FILE_CLOCK = new URL('../../support/cli/file-clock.mjs', import.meta.url);

let world: ManualWorld;
let engine: Engine;
let url: string;
let clockFile: string;
beforeEach(async () => {
  world = new ManualWorld();
  engine = new Engine({ world });
  ({ url } = await engine.listen());
  clockFile = join(createTemporaryDirectory(), 'time');
  advance(0);
});
afterEach(() => engine.close());

/** Moves the time of the server, `tidelock lock` and its watchdog, which otherwise stands still. */
function advance(ms: number): void {
  world.advance(ms);
  writeFileSync(`${clockFile}.new`, String(world.nowMs()));
  renameSync(`${clockFile}.new`, clockFile);
}

const createEnvironment = () => ({
  ...process.env,
  NODE_OPTIONS: `--import ${FILE_CLOCK}`,
  CLOCK_FILE: clockFile,
});

/** A script that prints its process ID, and only stops for SIGKILL. It sleeps for as long as a test may take. */
const STUBBORN = 'trap "" TERM; echo pid $$.; exec sleep 300';
const TTL_MS = 4000;
const TTL = `${TTL_MS}ms`;

/** Starts `tidelock lock` as cron would, in its own session. */
function startLock(name: string, script: string, ...options: string[]): RunningProcess {
  const args = [cli.path, 'lock', name, '--url', url, ...options, '--', 'sh', '-c', script];
  const child = spawn(process.execPath, args, { detached: true, env: createEnvironment() });
  onTestFinished(() => void child.kill('SIGKILL'));
  return captureOutput(child, null);
}

/** Runs a bash script with job control in a pseudo-terminal. In it, `$LOCK` runs `tidelock lock`. */
function startInTerminal(script: string): RunningProcess {
  const env = {
    ...createEnvironment(),
    SHELL: '/bin/bash',
    REDIS_URL: url,
    LOCK: `${process.execPath} ${cli.path} lock`,
  };
  return captureOutput(spawn('script', ['-qec', script, '/dev/null'], { env }), null);
}

const pidOf = async (running: RunningProcess) => Number((await running.waitForOutput(/pid (\d+)\./))[1]);
const isLocked = (name: string) => engine.call('EXISTS', `lock:{${name}}`) === 1;

function stateOf(pid: number): string {
  try {
    return /\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1] ?? '';
  } catch {
    return 'gone';
  }
}

const isAlive = (pid: number) => !['gone', 'Z', 'X'].includes(stateOf(pid));

const childrenOf = (pid: number) =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g)?.map(Number) ?? [];
const runs = (program: string) => (pid: number) =>
  readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')[0] === program;
/** Returns the shell of the signal witness, once it has started its `cat`. */
const findWitness = (main: number) =>
  childrenOf(main)
    .filter(runs('/bin/sh'))
    .find((shell) => childrenOf(shell).some(runs('cat')));
const hasPendingSignal = (pid: number) => !/^ShdPnd:\s0+$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

/** Stops the clock in the lock's last millisecond until the command is dead, and then lets the lock expire. */
async function expectDeadBeforeExpiry(name: string, pid: number): Promise<void> {
  advance(Number(engine.call('PTTL', `lock:{${name}}`)) - 1);
  await until('the command to be dead', () => !isAlive(pid));
  expect(isLocked(name)).toBe(true);
  // A renewal may have been on its way to the server.
  await until('the lock to expire', () => {
    advance(TTL_MS);
    return !isLocked(name);
  });
}

/** Waits until tidelock reports the processes that the command has left. Earlier output is ignored. */
function waitForBackgroundReport(running: RunningProcess): Promise<void> {
  let stderr = '';
  running.process.stderr?.on('data', (chunk) => (stderr += chunk));
  return until('tidelock to report the child', () => stderr.includes('Keeping the lock'));
}

describe.runIf(process.platform === 'linux')('tidelock lock', () => {
  it.each([
    ['its process group is killed', -1, 'SIGKILL'],
    ['it dies of a signal that it does not handle', 1, 'SIGALRM'],
    ['it is frozen', 1, 'SIGSTOP'],
  ] as const)('leaves no command running by the time the lock expires, if %s', async (_, sign, signal) => {
    const running = startLock(signal, `sh -c '${STUBBORN}'; :`, '--ttl', TTL);
    const pid = await pidOf(running);
    process.kill(sign * Number(running.process.pid), signal);
    await until('the signal to arrive', () => ['gone', 'T'].includes(stateOf(Number(running.process.pid))));
    await expectDeadBeforeExpiry(signal, pid);
    running.process.kill('SIGCONT');
    expect((await running.waitForExit()).code).toBe(signal === 'SIGSTOP' ? 70 : null);
  });

  it('sends SIGTERM and then SIGKILL if it cannot renew the lock', async () => {
    engine.call('ACL', 'SETUSER', 'cut', 'on', '>secret', '~*', '&*', '+@all');
    const script = 'trap "echo stopping" TERM; sleep 300 & echo pid $$.; wait; exec sleep 300';
    url = url.replace('//', '//cut:secret@');
    const running = startLock('cut', script, '--ttl', TTL);
    const pid = await pidOf(running);
    engine.call('ACL', 'DELUSER', 'cut');
    advance(0.8 * TTL_MS);
    await running.waitForOutput(/stopping/);
    expect(isAlive(pid)).toBe(true);
    await expectDeadBeforeExpiry('cut', pid);
    expect(await running.waitForExit()).toMatchObject({
      code: 70,
      stdout: expect.stringContaining('stopping'),
    });
  });

  it.each([
    ['tidelock alone, as with KillMode=mixed', () => []],
    ['every process, as with KillMode=control-group', (children: number[]) => children],
    [
      'every Node process, as with pkill node',
      (children: number[]) => children.filter(runs(process.execPath)),
    ],
  ])('delivers SIGTERM to the command once if it is sent to %s', async (_, selectOthers) => {
    const script =
      'trap "echo term" TERM; trap "echo hup; exit" HUP; echo pid $$.; while :; do sleep 0.05; done';
    const running = startLock('stop', script);
    await pidOf(running);
    const main = Number(running.process.pid);
    await until('the witness to start', () => findWitness(main) !== undefined);
    const witness = Number(findWitness(main));
    // tidelock is frozen meanwhile, so that a slow machine can't spread the signals out.
    const others = selectOthers([...childrenOf(main), ...childrenOf(witness)]);
    process.kill(main, 'SIGSTOP');
    for (const pid of [main, ...others]) process.kill(pid, 'SIGTERM');
    if (others.length > 1) await running.waitForOutput(/term/);
    await until('the witness to die', () => !others.includes(witness) || !isAlive(witness));
    process.kill(main, 'SIGCONT');
    await running.waitForOutput(/term/);
    // tidelock forwards signals in order, so a second SIGTERM would come before this one.
    await until('tidelock to take its signal', () => !hasPendingSignal(main));
    process.kill(main, 'SIGHUP');
    expect((await running.waitForExit()).stdout.match(/term|hup/g)).toEqual(['term', 'hup']);
  });

  it("forwards SIGTERM to the command's children if it is only sent to tidelock and its own, as with pkill -P", async () => {
    const running = startLock('children', 'sleep 300 & echo pid $!.; wait');
    const pid = await pidOf(running);
    const main = Number(running.process.pid);
    await until('the witness to start', () => findWitness(main) !== undefined);
    for (const each of [main, ...childrenOf(main)]) process.kill(each, 'SIGTERM');
    await until("the command's child to exit", () => !isAlive(pid));
    expect(await running.waitForExit()).toMatchObject({ code: 143 });
  });

  it('kills the command and exits with code 70 if its watchdog child process is killed', async () => {
    const running = startLock('watchdog', STUBBORN);
    const pid = await pidOf(running);
    const main = running.process.pid;
    process.kill(Number(childrenOf(Number(main)).find(runs(process.execPath))), 'SIGKILL');
    await until('the lock to be released', () => !isLocked('watchdog'));
    expect(isAlive(pid)).toBe(false);
    expect(await running.waitForExit()).toMatchObject({
      code: 70,
      stderr: expect.stringContaining('watchdog'),
    });
  });

  it("holds the lock until the command's background processes exit, but doesn't wait for a daemon (setsid)", async () => {
    const script = 'setsid sleep 300 <&- >&- 2>&- & echo pid $!.; exec 3<&0; env -i cat <&3 & exit 3';
    const running = startLock('background', script);
    await waitForBackgroundReport(running);
    const daemon = await pidOf(running);
    expect(isLocked('background')).toBe(true);
    running.process.stdin?.end();
    const stderr = expect.stringContaining('--leave-background');
    expect(await running.waitForExit()).toMatchObject({ code: 3, stderr });
    expect([isLocked('background'), isAlive(daemon)]).toEqual([false, true]);
    process.kill(daemon);
  });

  it('leaves background processes running with --leave-background', async () => {
    const running = startLock('leave', 'sleep 300 >&- 2>&- & echo pid $!.', '--leave-background');
    const pid = await pidOf(running);
    expect([(await running.waitForExit()).code, isLocked('leave'), isAlive(pid)]).toEqual([0, false, true]);
    process.kill(pid);
  });

  it.each([
    ['SIGTERM', [], 143],
    ['--max-hold', ['--max-hold', '2s'], 70],
  ])("keeps the lock while a script's child cleans up after %s", async (name, options, code) => {
    const worker = 'trap "echo cleaning; read line; exit" TERM; echo pid $$.; while :; do sleep 1; done';
    const running = startLock(`child${code}`, `sh -c '${worker}'; :`, ...options);
    const pid = await pidOf(running);
    if (name === 'SIGTERM') running.process.kill('SIGTERM');
    else advance(2000);
    await waitForBackgroundReport(running);
    await running.waitForOutput(/cleaning/);
    expect([isLocked(`child${code}`), isAlive(pid)]).toEqual([true, true]);
    running.process.stdin?.end();
    expect((await running.waitForExit()).code).toBe(code);
  });

  it('passes SIGUSR2 on to the command', async () => {
    const running = startLock('usr2', 'trap "exit 4" USR2; echo pid $$.; while :; do sleep 0.1; done');
    await pidOf(running);
    running.process.kill('SIGUSR2');
    expect((await running.waitForExit()).code).toBe(4);
  });

  it('lets the command read /dev/tty when stdin is a pipe, and Ctrl+C stops the calling shell script', async () => {
    const command = 'echo ready; read word </dev/tty; echo got $word.; exec sleep 300';
    const running = startInTerminal(`echo | $LOCK tty --ttl 10m -- sh -c '${command}'; echo next line`);
    await running.waitForOutput(/ready/);
    running.process.stdin?.write('hello\n');
    await running.waitForOutput(/got hello\./);
    running.process.stdin?.write('\x03');
    expect((await running.waitForExit()).stdout).not.toContain('next line');
    await until('the lock to be released', () => !isLocked('tty'));
  });

  it("after Ctrl+Z, kills the command and its orphans when the lock expires, but not the user's shell", async () => {
    const command = '(trap "" TERM TSTP; sleep 300 & echo pid $!.); sleep 300';
    const lock = `$LOCK suspended --ttl ${TTL} -- sh -c '${command}' </dev/null`;
    const running = startInTerminal(`set -m; ${lock}; echo prompt; read line; fg >/dev/null; echo code $?.`);
    const pid = await pidOf(running);
    running.process.stdin?.write('\x1a');
    await running.waitForOutput(/prompt/);
    await expectDeadBeforeExpiry('suspended', pid);
    running.process.stdin?.write('\n');
    expect((await running.waitForExit()).stdout).toContain('code 70.');
  });
});
