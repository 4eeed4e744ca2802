/**
 * `tidelock/eslint`: an ESLint plugin that reports the diagnostics of `tidelock lint`, for `.lua` files and for scripts
 * in JavaScript and TypeScript strings. It reads its rules and targets from `tidelock.lint.json`.
 *
 * @example
 * ```ts
 * // eslint.config.js
 * import tidelock from 'tidelock/eslint';
 *
 * export default [...tidelock.configs.recommended];
 * ```
 */
export type { EslintPlugin } from './script-tools/project/eslint/plugin.ts';
export { default } from './script-tools/project/eslint/plugin.ts';
