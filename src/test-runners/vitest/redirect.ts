/**
 * The Vite plugins and the global setup that add `tidelock/register` to Vitest's projects. The plugin covers the
 * configuration that lists it, and the root configuration covers every project that doesn't opt out.
 */
import { relative } from 'node:path';
import {
  guardWorkersInstead,
  redirectRunner,
  restoreRunnerVariables,
  unsetRunnerVariables,
  withoutRunnerRedirect,
} from '../../test-tools/testing/redirect.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';
import { announceOverride, hasVitestWorkspace, prependFile } from '../runner-config.ts';
import { onceProjectsExist } from './nested.ts';

const REDIRECT_PLUGIN = 'tidelock:redirect';
const OPT_OUT_PLUGIN = 'tidelock:no-redirect';
/** Vitest's own pools, past and present. A custom pool, such as Cloudflare's, may run tests outside Node. */
const NODE_POOLS = ['forks', 'threads', 'vmForks', 'vmThreads', 'child_process', 'experimentalVmThreads'];
const BUILT_IN_ENVIRONMENTS = ['node', 'jsdom', 'happy-dom', 'edge-runtime'];
/** Private methods of a project in Vitest 3.1 to 5. Without them, its global setup stays redirected. */
const GLOBAL_SETUP_METHODS = ['_initializeGlobalSetup', '_teardownGlobalSetup'];
/** The entry of Vite's `env` through which nested projects inherit the name of their parent's plugin. */
const PARENT_PLUGIN_KEY = '__TIDELOCK_PARENT_PLUGIN__';

type Plugin = { readonly name: string } & Record<string, unknown>;

interface WorkerOptions {
  execArgv?: readonly string[];
}

interface TestConfig extends WorkerOptions {
  /** Before Vitest 4. Only the root's are used. */
  poolOptions?: Record<string, WorkerOptions>;
  readonly environment?: string;
  setupFiles?: string | string[];
  globalSetup?: string | string[];
  readonly sequence?: { setupFiles?: string };
  readonly projects?: unknown;
  readonly pool?: unknown;
  readonly browser?: { readonly enabled?: boolean };
}

interface ViteConfig {
  readonly root: string;
  readonly plugins: readonly { readonly name: string }[];
  readonly env?: Record<string, string>;
  readonly server: { readonly fs: { readonly allow: string[] } };
  readonly test?: TestConfig;
  /** Private. Before Vitest 5, the root's settings, merged with those given to `createVitest`. */
  readonly _vitest?: TestConfig;
}

interface Project {
  readonly config: TestConfig;
  readonly vite: { readonly config: ViteConfig };
}

interface Vitest extends Pick<Project, 'vite'> {
  readonly version?: string;
  readonly config?: TestConfig;
  readonly projects: readonly Project[];
  /** Private. `getRootProject` throws while the plugins are being configured. */
  _ensureRootProject?(): Project;
}

export function redirectPlugin(): Plugin {
  let isVitest = false;
  return {
    name: REDIRECT_PLUGIN,
    enforce: 'pre',
    config(config: { test?: TestConfig; readonly plugins?: readonly unknown[] }): void {
      // `createVitest` doesn't set the variable, but it adds Vitest's own plugins.
      const plugins = (config.plugins ?? []).flat() as readonly (Partial<Plugin> | undefined)[];
      isVitest =
        process.env.VITEST !== undefined || plugins.some((each) => each?.name?.startsWith('vitest:'));
      if (!isVitest) return;
      updateSetupFiles((config.test ??= {}), true);
      addGlobalSetup(config.test);
    },
    configResolved(config: ViteConfig): void {
      if (!isVitest) return;
      // Under jsdom or happy-dom, Vite only serves the files inside the workspace.
      config.server.fs.allow.push(resolveTidelockFile('.').replaceAll('\\', '/'));
      passToNestedProjects(config);
    },
    // Global setup files run in this process. A project that `--project` filters out doesn't get as far as this hook,
    // although Vitest 5 resolves its configuration.
    configureServer({ config }: Project['vite']): void {
      if (!isVitest) return;
      redirectRunner(process.env);
      if (addGlobalSetup(config._vitest ?? config.test ?? {}))
        announceOverride('restored its entry in globalSetup');
    },
    configureVitest: isolateGlobalSetups,
  };
}

/** Marks a project that keeps its real servers, even if the root configuration has the plugin. */
export function optOutPlugin(): Plugin {
  return {
    name: OPT_OUT_PLUGIN,
    enforce: 'pre',
    configResolved: passToNestedProjects,
    // Vitest doesn't call this hook for the plugins of a root configuration that has projects.
    configureVitest: isolateGlobalSetups,
  };
}

function passToNestedProjects(config: ViteConfig): void {
  const isProject = config.plugins.some(({ name }) => name === 'vitest:project');
  if (!isProject || config.test?.projects === undefined || config.env === undefined) return;
  config.env[PARENT_PLUGIN_KEY] = findOwnPlugin(config) ?? '';
  onceProjectsExist(config.root, (vitest: Vitest) => {
    const covered = vitest.projects.filter((project) => isCovered(project, vitest));
    for (const project of covered) addGlobalSetup(project.config);
    if (covered.length > 0) redirectRunner(process.env);
    isolateGlobalSetups({ vitest });
  });
}

/** The last plugin decides, so that a configuration overrides the one that it extends. Both plugins are `pre` for that. */
function findOwnPlugin({ plugins }: ViteConfig): string | undefined {
  return plugins.findLast(({ name }) => name === REDIRECT_PLUGIN || name === OPT_OUT_PLUGIN)?.name;
}

function isCovered({ vite: { config } }: Project, vitest: Vitest): boolean {
  const own = findOwnPlugin(config);
  const inherited = [config.env?.[PARENT_PLUGIN_KEY], findOwnPlugin(vitest.vite.config)];
  return own === undefined ? inherited.includes(REDIRECT_PLUGIN) : own === REDIRECT_PLUGIN;
}

/** Adds {@link setup}, and returns whether it was missing. */
function addGlobalSetup(config: TestConfig): boolean {
  const file = resolveTidelockFile('vitest-plugin.js');
  if (listsFile(config.globalSetup, file)) return false;
  config.globalSetup = prependFile(file, config.globalSetup);
  return true;
}

/** Vitest rewrites Windows paths with forward slashes. */
function listsFile(option: string | readonly string[] | undefined, file: string): boolean {
  return [option ?? []].flat().some((each) => relative(each, file) === '');
}

/** Applies the plugin to a project's final configuration, which other plugins and Vitest's API may have changed. */
function enforceSetupFiles(project: Project, vitest: Vitest): void {
  const { config, vite } = project;
  const hasFile = () => listsFile(config.setupFiles, resolveTidelockFile('vitest-register.js'));
  const hadFile = hasFile();
  updateSetupFiles(config, isCovered(project, vitest));
  if (!hasFile()) return;
  // A project that inherits the plugin, or shares its parent's server, has never had the file.
  const isOwnConfig = vite.config.test !== undefined && vite.config.test.projects === undefined;
  if (!hadFile && isOwnConfig && findOwnPlugin(vite.config))
    announceOverride('restored its entry in setupFiles');
  // Before Vitest 5, the root's setting applies to all projects.
  const { sequence } = (Number.parseInt(vitest.version ?? '', 10) < 5 && vitest.config) || config;
  if (sequence?.setupFiles !== 'parallel' || config.setupFiles?.length === 1) return;
  sequence.setupFiles = 'list';
  announceOverride('runs your setup files in order instead of in parallel');
}

/** Adds or removes the plugin's own setup file. A `tidelock/register` that the user has listed stays. */
function updateSetupFiles(config: TestConfig, isRedirected: boolean): void {
  const file = resolveTidelockFile('vitest-register.js');
  const files = prependFile(file, config.setupFiles);
  config.setupFiles = isRedirected && runsInNode(config) ? files : files.slice(1);
}

function runsInNode({ pool = 'forks', browser }: TestConfig): boolean {
  return !browser?.enabled && NODE_POOLS.some((name) => name === pool);
}

/** Redirects the workers of the covered projects from their start. Before Vitest 4, all projects share their workers' flags. */
function preloadInWorkers(vitest: Vitest): void {
  const inNode = vitest.projects.filter(({ config }) => runsInNode(config));
  const covered = inNode.filter((project) => isCovered(project, vitest)).map(({ config }) => config);
  if (Number.parseInt(vitest.version ?? '', 10) >= 4) for (const config of covered) addPreload(config);
  else if (covered.length === inNode.length) addPreloadToPools(vitest.config);
  else if (covered.some(({ environment = 'node' }) => !BUILT_IN_ENVIRONMENTS.includes(environment)))
    guardWorkersInstead(
      "Redis clients in a custom test environment aren't redirected, because Vitest 3 shares its workers with projects that opted out. " +
        'Run those projects separately with --project, or upgrade to Vitest 4.',
    );
}

function addPreloadToPools(root: TestConfig = {}): void {
  root.poolOptions ??= {};
  for (const pool of NODE_POOLS) addPreload((root.poolOptions[pool] ??= {}));
}

function addPreload(options: WorkerOptions): void {
  options.execArgv = prependFile(`--require=${resolveTidelockFile('vitest-worker.cjs')}`, options.execArgv);
}

/**
 * All global setups run in this process, and all workers inherit its environment. So exempt the global setups of the
 * projects that aren't covered, and set Upstash's placeholder variables only while the other ones run.
 */
function isolateGlobalSetups({ vitest }: { readonly vitest: Vitest }): void {
  const projects = [...new Set([vitest._ensureRootProject?.() ?? [], vitest.projects].flat())];
  if (projects.every((project) => isCovered(project, vitest))) return;
  const unset = (): void => unsetRunnerVariables(process.env);
  const withVariables = (run: () => Promise<unknown>): Promise<unknown> => {
    restoreRunnerVariables(process.env);
    return run().finally(unset);
  };
  unset();
  for (const project of projects)
    for (const name of GLOBAL_SETUP_METHODS) {
      const method: unknown = Reflect.get(project, name);
      const wrap = isCovered(project, vitest) ? withVariables : withoutRunnerRedirect;
      if (typeof method === 'function') Reflect.set(project, name, () => wrap(() => method.call(project)));
    }
}

/**
 * The global setup that the plugin adds. Projects inherit neither plugins nor setup files from the root configuration,
 * but its global setup always runs, and can reach them all. By then, other plugins have chosen their pools. @internal
 */
export function setup({ vitest, config: root }: SetupContext = {}): void {
  if (vitest !== undefined) {
    for (const project of vitest.projects) enforceSetupFiles(project, vitest);
    preloadInWorkers(vitest);
  } else if (!hasVitestWorkspace(root)) addPreloadToPools(root);
  else
    guardWorkersInstead(
      'tidelock needs Vitest 3 or later to redirect the projects of a workspace. ' +
        "Add the plugin to each project's own configuration instead.",
    );
}

/** The argument of a global setup. Vitest 1 and 2 only pass `config`, and earlier versions nothing. */
interface SetupContext {
  readonly vitest?: Vitest;
  readonly config?: TestConfig & { readonly root?: string; readonly workspace?: unknown };
}
