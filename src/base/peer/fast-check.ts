/** Loads the user's fast-check, for the lab and `fuzzScript`. */
import { checkPeerVersion } from './peer-version.ts';
import { describeMissingTool, findProjectTool } from './project-tool.ts';

export type FastCheck = Omit<typeof import('fast-check'), 'default'>;

type VersionedFastCheck = FastCheck & { readonly __version: string };
type FastCheckModule = VersionedFastCheck & { readonly default?: VersionedFastCheck };

/** @throws Error if fast-check is missing, too old or fails to load, with advice on what to install */
export async function loadFastCheck(feature = 'The lab'): Promise<FastCheck> {
  const requirement = { feature, name: 'fast-check', minimum: '4' };
  const installed = findProjectTool(requirement);
  let module: FastCheckModule;
  try {
    // A bundle has no installed packages, but may contain fast-check.
    module = installed === undefined ? await import('fast-check') : (installed.load() as FastCheckModule);
  } catch (cause) {
    const advice =
      installed === undefined
        ? describeMissingTool('fast-check')
        : `It failed to load: ${(cause as Error).message ?? cause}`;
    throw new Error(`${feature} requires fast-check. ${advice}`, { cause });
  }
  // fast-check 5 has no default export, but a test runner's module interop may put all the exports under `default`.
  const fast = module.default ?? module;
  checkPeerVersion(fast.__version, requirement);
  return fast;
}
