/**
 * Sets up a simulated process for third-party code, with its own modules, a simulated network and a monitor. At the
 * `socket` level, the process also gets a real client for each instance.
 */

import type { Instance } from '../../../client/instance.ts';
import { type LockClient, toInstance } from '../../../client/lock/to-instance.ts';
import { type CompiledFiles, ModuleGraph } from '../../simulation/module-graph.ts';
import { Project } from '../../simulation/project.ts';
import type { ClientAdapter, ClientContext } from '../adapter/adapter.ts';
import { recordOwners } from '../history/lock-value.ts';
import type { Recorder, SendingCall } from '../history/recorder.ts';
import type { Topology } from '../instance/deployment.ts';
import { type ClientName, type OpenClients, openClients } from '../network/redis-client.ts';
import { ReplyCheck } from '../network/reply-check.ts';
import { addressOf, type Route, SocketNetwork } from '../network/socket-network.ts';
import { BusyLoopGuard } from '../world/busy-loop.ts';
import type { Machine } from '../world/machine.ts';
import type { Timeline } from '../world/timeline.ts';

/** The parts of the run that a simulated process needs. */
export interface ProcessContext {
  readonly timeline: Timeline;
  readonly recorder: Recorder;
  readonly routes: readonly Route[];
  readonly topology: Topology;
  /** Returns the client and call that the process is currently acting for. */
  readonly sender: () => SendingCall;
  readonly compiledFiles: CompiledFiles;
  readonly project: Project;
  readonly application: Pick<ClientAdapter, 'createsClients' | 'env'>;
  /** Called with the name of a command that a Redis client has resolved without sending it. */
  readonly onWrongReply: (command: string) => void;
}

/** The modules of one process. `require` resolves specifiers as a file in the project's directory would. */
export interface ProcessModules {
  readonly graph: ModuleGraph;
  readonly require: ClientContext['require'];
  readonly replyCheck: ReplyCheck;
}

/**
 * Ends a run whose library needs a file that hasn't been translated yet. esbuild may take longer than a run's time limit allows,
 * and is unusable once it has been interrupted. So it runs after the run, which then starts again.
 */
export class TranslationNeeded extends Error {
  readonly translate: () => void;

  constructor(translate: () => void) {
    super('The lab has to compile this file, and will then start the run again');
    this.translate = translate;
  }
}

/** Runs that share their compiled files also share a project for each directory, and with it its caches. */
const PROJECTS = new WeakMap<CompiledFiles, Map<string, Project>>();

export function openProject(directory: string, compiledFiles: CompiledFiles): Project {
  const projects = PROJECTS.getOrInsertComputed(compiledFiles, () => new Map());
  return projects.getOrInsertComputed(directory, () => new Project(directory));
}

export function createProcessModules(machine: Machine, context: ProcessContext): ProcessModules {
  const { timeline, recorder, routes, sender, compiledFiles, project, application } = context;
  const replyCheck = new ReplyCheck(context.onWrongReply);
  const network = new SocketNetwork(machine, routes, {
    sender,
    redirectsAll: application.createsClients === true,
    onSent: (bytes) => replyCheck.onSent(bytes),
  });
  const bound = new BusyLoopGuard(timeline, (error) => timeline.reportUncaughtError(error));
  const monitor = {
    onClockReadOrTick: () => bound.countCall(),
    // A lock's random value is generated during the `acquire` call but may be sent much later, so record its owner now.
    onRandomValue: (text: string) => recorder.onRandomValue(text, sender()),
    runUnmonitored: <Result>(act: () => Result) => timeline.runWithoutOwner(act),
  };
  const graph = new ModuleGraph(machine, {
    compiledFiles,
    project,
    network,
    monitor,
    postponeTranslation(translate) {
      const needed = new TranslationNeeded(translate);
      // An error without an owner ends the run, even if the library catches it.
      timeline.runWithoutOwner(() => timeline.reportUncaughtError(needed));
      throw needed;
    },
    env: { ...application.env },
    hostname: machine.name,
  });
  const from = project.testFile;
  return {
    graph,
    replyCheck,
    require: (name, mocks = {}) => {
      for (const [mocked, exports] of Object.entries(mocks)) graph.mock(mocked, from, exports);
      return graph.require(name, from);
    },
  };
}

/** Creates one real client for each instance. */
export function openRealClients(
  { graph, replyCheck }: ProcessModules,
  client: ClientName,
  context: ProcessContext,
): OpenClients {
  const { routes, topology } = context;
  const hosts = routes.map((_, place) => addressOf(place));
  const opened = openClients(client, graph, { hosts, topology, from: context.project.testFile });
  // The clients for Sentinel and clusters have a different `sendCommand`.
  if (client === 'redis' && topology === 'single') replyCheck.watch(opened.clients[0] as object);
  return opened;
}

/** Wraps real clients in the Instance interface, for tidelock's own locks. */
export function wrapAsInstances({ clients }: OpenClients, context: ProcessContext): readonly Instance[] {
  return clients.map((client, place) => {
    const name = context.routes[place]?.server.name ?? '';
    return withOwnerRecording({ ...toInstance(client as LockClient, name), name }, context);
  });
}

function withOwnerRecording(instance: Instance, { recorder, sender }: ProcessContext): Instance {
  return {
    ...instance,
    evaluate: (script, keys, args, signal) => {
      recordOwners(recorder, args, sender());
      return instance.evaluate(script, keys, args, signal);
    },
  };
}
