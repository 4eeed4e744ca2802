/**
 * Wraps the module that Jest's workers run, to redirect the code outside a test file's sandbox: its environment,
 * transformers and resolvers.
 */
import { createRequire } from 'node:module';
import { oncePerProcess } from '../../test-tools/intercept/base/realm.ts';
import { prepareToLendPassthrough } from '../../test-tools/intercept/base/registration.ts';
import {
  redirectJestWorker,
  runnerVariables,
  withoutRunnerRedirect,
} from '../../test-tools/testing/redirect.ts';
import {
  hasOptedOut,
  isRedirectedProject,
  type JestProject,
  type RuntimeChoice,
  runtimeChoices,
} from './redirect.ts';

/** The state that Jest's main process passes to each worker. */
export interface WorkerSetup {
  /** The path of Jest's own module. */
  readonly path: string;
  readonly choices: readonly (readonly [string | undefined, RuntimeChoice])[];
  readonly variables: readonly (readonly [string, string])[];
}

interface TestWorker {
  setup(...args: unknown[]): unknown;
  worker(task: object): unknown;
}

const state = oncePerProcess<{ original?: TestWorker }>('Jest test worker', () => ({}));

export function setup({ path, choices, variables }: WorkerSetup, ...args: unknown[]): unknown {
  for (const [runtime, choice] of choices) runtimeChoices.set(runtime, choice);
  for (const [name, value] of variables) runnerVariables.set(name, value);
  state.original = createRequire(path)(path);
  return state.original?.setup(...args);
}

export function worker(task: { readonly config: JestProject }): unknown {
  const run = () => state.original?.worker(task);
  if (hasOptedOut(task.config) || !isRedirectedProject(task.config)) return withoutRunnerRedirect(run);
  redirectJestWorker(process.env);
  // This also covers a project that only lists `tidelock/register`, and so doesn't have our runtime.
  return prepareToLendPassthrough()(run);
}
