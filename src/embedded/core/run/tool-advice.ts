/** The error messages that send users to a test runner's options or to one of our tools. No other code in the engine names those. */

export const USE_A_DEBUGGER = 'Use redis-cli --ldb or tidelock debug.';
export const STOP_SHARING_CODE = 'Under Jest, pass { shareCode: false } to withTidelock().';
