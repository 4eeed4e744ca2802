/**
 * `tidelock/jest` starts a Redis server for each test file and puts its URL in `process.env.REDIS_URL`. Each test's
 * changes are rolled back afterwards, while data written in `beforeAll` is there for every test.
 *
 * @example
 * ```ts
 * // jest.config.js
 * module.exports = { setupFilesAfterEnv: ['tidelock/jest'] };
 * ```
 */
export * from './test-runners/jest/with-tidelock.ts';
export { default } from './test-runners/jest/with-tidelock.ts';
