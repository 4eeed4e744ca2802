/**
 * A job is a command together with the processes that it has started, including those whose parent has exited. A
 * process leaves the job by starting a session of its own, as daemons do.
 *
 * Without a terminal, the command gets a new session, and the job is everything in that session. In a terminal it has
 * to share ours, because Node can't hand the terminal to another process group. Its processes are then recognised by
 * their ancestry, or by an environment variable that they inherit.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { processExists, sendSignal } from '../../terminal/signal.ts';

/** Identifies a job to another process. */
export interface JobIdentity {
  /** The random ID in the job's environment. */
  readonly id: string;
  /** The command's process ID, once it has started. */
  readonly pid?: number;
  /** The command's session. It equals `pid` if the command has its own. */
  readonly session?: number;
}

interface ProcessEntry {
  readonly pid: number;
  readonly parentPid: number;
  readonly processGroupId: number;
  readonly sessionId: number;
  /** The process ID and the start time, because the ID alone may be reused. */
  readonly pidAndStartTime: string;
}

const EXIT_POLL_INTERVAL_MS = 100;
/** A process may fork just before it is killed, so `kill` repeats its search up to this many times. */
const MAX_KILL_ROUNDS = 100;

/** Returns the environment that marks a job's processes. It keeps the IDs of enclosing jobs. */
export function jobEnvironment(id: string): Readonly<Record<string, string>> {
  return { TIDELOCK_JOB: `${process.env.TIDELOCK_JOB ?? ''} ${id}`.trim() };
}

/** Returns the session of this process, or 0 if it is unknown. */
export function currentSessionId(): number {
  return readProcess('self')?.sessionId ?? 0;
}

export class Job {
  readonly identity: JobIdentity;
  readonly #commandPidAndStartTime: string | undefined;
  /** The members that the last search found. They remain members when their parent exits. */
  #lastSeenProcesses: ReadonlySet<string> = new Set();

  constructor(identity: JobIdentity) {
    this.identity = identity;
    this.#commandPidAndStartTime = readProcess(String(identity.pid))?.pidAndStartTime;
  }

  /** Returns the IDs of the running processes. A negative ID is a process group. */
  pids(): readonly number[] {
    const pids = this.#findPids();
    // A search misses a process that is forked meanwhile by a parent that then exits, so confirm an empty result.
    return pids.length > 0 ? pids : this.#findPids();
  }

  signal(signal: NodeJS.Signals): void {
    const { pid: leader, session } = this.identity;
    // Signal the command's own process group as a whole, which can't miss a process that is forked meanwhile.
    const targetOf = (pid: number) =>
      leader !== undefined &&
      session === leader &&
      (readProcess(String(pid))?.processGroupId ?? leader) === leader
        ? -leader
        : pid;
    for (const target of new Set(this.pids().map(targetOf))) sendSignal(target, signal);
  }

  /** Signals the processes that have left our control group, as with `systemd-run --scope`. */
  signalOtherControlGroups(signal: NodeJS.Signals): void {
    const own = readProc('self/cgroup');
    for (const pid of this.pids())
      if (own === '' || readProc(`${Math.abs(pid)}/cgroup`) !== own) sendSignal(pid, signal);
  }

  /** Kills the job. This includes children in other sessions, such as those of `su`, which can't relay SIGKILL. */
  kill(): void {
    const killed = new Set<number>();
    for (let round = 0; round < MAX_KILL_ROUNDS; round++) {
      const pids = this.#findPids({ crossesSessions: true }).filter((pid) => !killed.has(pid));
      if (pids.length === 0 && round > 0) return;
      for (const pid of pids) {
        sendSignal(pid, 'SIGKILL');
        killed.add(pid);
      }
    }
  }

  /** Resolves when all processes have exited. */
  async waitForExit(): Promise<void> {
    while (this.pids().length > 0) await sleep(EXIT_POLL_INTERVAL_MS);
  }

  #findPids({ crossesSessions = false } = {}): readonly number[] {
    const all = listProcesses();
    if (all === undefined) return this.#findPidsWithoutProc();
    const { id, pid, session } = this.identity;
    const isInSession = (entry: ProcessEntry) => session === undefined || entry.sessionId === session;
    const ownsSession = pid !== undefined && session === pid;
    const isMarked = (entry: ProcessEntry) =>
      ownsSession ||
      this.#lastSeenProcesses.has(entry.pidAndStartTime) ||
      readProc(`${entry.pid}/environ`).includes(id);
    const members = new Set(
      all.filter(
        (entry) =>
          entry.pidAndStartTime === this.#commandPidAndStartTime || (isInSession(entry) && isMarked(entry)),
      ),
    );
    // The loop also visits the members that it adds.
    for (const member of members)
      for (const entry of all)
        if (entry.parentPid === member.pid && (crossesSessions || isInSession(entry))) members.add(entry);
    this.#lastSeenProcesses = new Set([...members].map(({ pidAndStartTime }) => pidAndStartTime));
    return [...members].map((entry) => entry.pid);
  }

  /** Without /proc, the job is the command's process group if it has its own, and otherwise just the command. */
  #findPidsWithoutProc(): readonly number[] {
    const { pid, session } = this.identity;
    if (pid === undefined) return [];
    // Node doesn't reap the orphans that process 1 inherits, so their group would exist forever.
    return [session === pid && process.pid !== 1 ? -pid : pid].filter(processExists);
  }
}

/** Returns the running processes, or undefined if /proc is missing or describes another PID namespace. */
function listProcesses(): readonly ProcessEntry[] | undefined {
  try {
    if (process.platform !== 'linux' || readlinkSync('/proc/self') !== String(process.pid)) return undefined;
    return readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? (readProcess(name) ?? []) : []));
  } catch {
    return undefined;
  }
}

/** Parses /proc/PID/stat, as described in proc(5). Returns undefined if the process has exited. */
function readProcess(name: string): ProcessEntry | undefined {
  const stat = readProc(`${name}/stat`);
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, parent, group, session] = fields;
  const [threads, , startTime] = fields.slice(17);
  // A process whose main thread has exited looks like a zombie, although its other threads still run.
  if (stat === '' || (state === 'Z' && Number(threads) <= 1)) return undefined;
  const pid = Number.parseInt(stat, 10);
  return {
    pid,
    parentPid: Number(parent),
    processGroupId: Number(group),
    sessionId: Number(session),
    pidAndStartTime: `${pid} ${startTime}`,
  };
}

/** Returns an empty string if the process has exited, or belongs to another user. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return '';
  }
}
