/** The DAP features that the adapter supports, and the requests that it handles while a script is running. */

export const CAPABILITIES = {
  supportsConfigurationDoneRequest: true,
  supportsConditionalBreakpoints: true,
  supportsDataBreakpoints: true,
  supportsEvaluateForHovers: true,
  supportsSetExpression: true,
  supportsSetVariable: true,
  supportsStepBack: true,
  supportsRestartRequest: true,
  supportsTerminateRequest: true,
};

/** Requests that interrupt a running script. Only `pause` is followed by a `stopped` event. */
export const INTERRUPTION_BY_REQUEST: Readonly<Record<string, 'pause' | 'end'>> = {
  pause: 'pause',
  restart: 'end',
  terminate: 'end',
  disconnect: 'end',
};

/**
 * Requests that are answered immediately, even while the script runs. The script yields between time slices, so
 * breakpoints can change safely.
 */
export const IMMEDIATE_REQUESTS: ReadonlySet<string> = new Set([
  ...['initialize', 'threads', 'pause', 'setBreakpoints', 'setExceptionBreakpoints', 'setDataBreakpoints'],
]);
