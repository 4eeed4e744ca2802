/**
 * The Vitest plugin. `tidelock/vitest` exports it, and resolves to this file when a configuration is loaded as
 * CommonJS.
 */
export * from './cli/test-runner/vitest-plugin.ts';
