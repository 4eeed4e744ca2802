/** Starts tidelock and redis-server in separate processes, for a fair comparison. Neither is pinned to a core. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const MAX_IDLE_WAIT_MS = 100;

export interface ServerProcess {
  readonly port: number;
  readonly pid: number;
  stop(): void;
}

export async function findFreePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const probe = createServer();
    probe.once('error', reject);
    probe.listen(0, '127.0.0.1', () => {
      const { port } = probe.address() as { port: number };
      probe.close(() => resolve(port));
    });
  });
}

async function isResponding(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('data', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
    socket.write('PING\r\n');
  });
}

export async function startServerProcess(
  command: string,
  args: (port: number) => string[],
  fixedPort?: number,
): Promise<ServerProcess> {
  const port = fixedPort ?? (await findFreePort());
  const child: ChildProcess = spawn(command, args(port), { stdio: 'ignore' });
  const kill = (): void => {
    process.off('exit', kill);
    child.kill('SIGKILL');
  };
  process.once('exit', kill);
  for (let attempt = 0; attempt < 200; attempt++) {
    if (await isResponding(port)) return { port, pid: child.pid as number, stop: kill };
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
  kill();
  throw new Error(`${command} did not answer on port ${port}`);
}

/** Starts our server from the built package, with any extra Node flags. */
export function startTidelock(...nodeFlags: string[]): Promise<ServerProcess> {
  return startServerProcess(process.execPath, (port) => [
    ...nodeFlags,
    'dist/cli.js',
    'serve',
    '--port',
    String(port),
    '--quiet',
  ]);
}

export async function startRedis(...options: string[]): Promise<ServerProcess> {
  return startRedisOn(await findFreePort(), ...options);
}

export function startRedisOn(port: number, ...options: string[]): Promise<ServerProcess> {
  const args = ['--port', String(port), '--save', '', '--appendonly', 'no', ...options];
  return startServerProcess('redis-server', () => args, port);
}

export function isInstalled(command: string): boolean {
  try {
    execFileSync('which', [command], { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

/** The fields of /proc/PID/stat that follow the process's name. */
function readStat(pid: number): readonly string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** The user and system time of all descendants of this process that have exited and been waited for. */
export function cpuSecondsOfChildren(): number {
  const fields = readStat(process.pid);
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Clock ticks of user and system time that a process has used, and its resident memory in MiB. */
export function readProcessUsage(pid: number): { readonly cpuSeconds: number; readonly residentMiB: number } {
  const fields = readStat(pid);
  const ticks = Number(fields[11]) + Number(fields[12]);
  return { cpuSeconds: ticks / 100, residentMiB: (Number(fields[21]) * 4096) / 2 ** 20 };
}

/** The CPU time of a process's threads. Linux updates it when a thread stops running, so this waits until the main one has. */
export async function readCpuMicros(pid: number): Promise<number> {
  for (let waitedMs = 0; waitedMs < MAX_IDLE_WAIT_MS && readStat(pid)[0] === 'R'; waitedMs++) await sleep(1);
  let nanos = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`))
    nanos += Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10);
  return nanos / 1000;
}
