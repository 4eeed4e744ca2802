/**
 * The Vitest plugin. `tidelock/vitest` exports it, and resolves to this file when a configuration is loaded as
 * CommonJS.
 */
export * from './test-runners/vitest/plugin.ts';
