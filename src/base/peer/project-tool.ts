/**
 * Loads development tools, such as esbuild and fast-check, from the user's project. They aren't peer dependencies,
 * because package managers install those in production too. So under pnpm and Yarn's Plug'n'Play, tidelock's own files
 * may be unable to resolve them.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { tryOrUndefined } from '../error.ts';
import { checkPeerVersion, isAtLeast, type PeerRequirement } from './peer-version.ts';

/** One installed copy of a tool. */
export interface InstalledTool {
  readonly version: string;
  load(): unknown;
}

/** The part of Yarn's Plug'n'Play API that lists a project's workspaces. */
interface PnpApi {
  getDependencyTreeRoots(): readonly object[];
  getPackageInformation(locator: object): { readonly packageLocation: string };
}

/**
 * Finds the first copy of a tool that is recent enough. It looks in the working directory, beside `userFile`, beside
 * tidelock, and in the other workspaces of a Plug'n'Play project.
 * @returns undefined if the tool isn't installed
 * @throws Error if every copy is too old
 */
export function findProjectTool(requirement: PeerRequirement, userFile?: string): InstalledTool | undefined {
  const manifest = join(process.cwd(), 'package.json');
  let outdated: InstalledTool | undefined;
  for (const importer of [manifest, userFile, import.meta.url, ...listPnpWorkspaces(manifest)]) {
    const tool = importer === undefined ? undefined : resolveTool(requirement.name, importer);
    if (tool !== undefined && isAtLeast(tool.version, requirement.minimum)) return tool;
    outdated ??= tool;
  }
  if (outdated !== undefined) checkPeerVersion(outdated.version, requirement);
  return undefined;
}

/** Returns the advice for a tool that `findProjectTool` hasn't found. */
export function describeMissingTool(name: string): string {
  return `It isn't installed in ${process.cwd()}. Install it: npm install --save-dev ${name}`;
}

function resolveTool(name: string, importer: string): InstalledTool | undefined {
  return tryOrUndefined(() => {
    const require = createRequire(importer);
    const { version } = require(`${name}/package.json`) as { readonly version: string };
    return { version, load: () => loadTool(name, importer) };
  });
}

/** Jest's `require` rejects a package that is only an ES module, such as fast-check 5. Node's own can load it. */
function loadTool(name: string, importer: string): unknown {
  try {
    return createRequire(importer)(name);
  } catch (error) {
    const nodeModule = (runInThisContext('process') as typeof process).getBuiltinModule('node:module');
    if (nodeModule.createRequire === createRequire) throw error;
    return nodeModule.createRequire(importer)(name);
  }
}

/** Returns the package.json of each workspace, or nothing without Plug'n'Play. */
function listPnpWorkspaces(manifest: string): readonly string[] {
  if (process.versions.pnp === undefined) return [];
  const pnp = tryOrUndefined(() => createRequire(manifest)('pnpapi') as PnpApi);
  if (pnp === undefined) return [];
  return pnp
    .getDependencyTreeRoots()
    .map((workspace) => join(pnp.getPackageInformation(workspace).packageLocation, 'package.json'));
}
