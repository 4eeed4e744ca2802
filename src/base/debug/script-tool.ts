/**
 * The commands that observe the scripts of a user's tests. Each sets an environment variable to a temporary directory,
 * through which the engines in the tests report back.
 */

export const TOOL_VARIABLES = {
  coverage: 'TIDELOCK_COVERAGE',
  debug: 'TIDELOCK_DEBUG',
  fuzz: 'TIDELOCK_FUZZ',
  portable: 'TIDELOCK_PORTABLE',
  profile: 'TIDELOCK_PROFILE',
} as const;

export type ScriptTool = keyof typeof TOOL_VARIABLES;

/** Returns the tools that this process runs under. */
export function listRunningTools(): readonly { readonly tool: ScriptTool; readonly directory: string }[] {
  return (Object.keys(TOOL_VARIABLES) as ScriptTool[]).flatMap((tool) => {
    const directory = process.env[TOOL_VARIABLES[tool]];
    return directory ? { tool, directory } : [];
  });
}

export const isRunningUnderTool = (): boolean => listRunningTools().length > 0;
