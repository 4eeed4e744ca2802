/** The shell command that reports show for reproducing a run. */

/** Builds the shell command that reproduces a run, from the run's replay token. */
export type ReplayCommand = (token: string) => string;

/** The default, `tidelock lab replay`. It works only for the libraries that have a built-in adapter. */
export const replayCommand: ReplayCommand = (token) => `tidelock lab replay ${token}`;
