/**
 * `tidelock/redis` is a drop-in replacement for the `redis` module in tests. It loads your installed node-redis (4 or
 * later) and connects its clients to embedded servers. Clients with the same host and port share their data.
 *
 * @example
 * ```ts
 * vi.mock('redis', () => import('tidelock/redis')); // Vitest
 * jest.mock('redis', () => require('tidelock/redis')); // Jest
 * ```
 */
export * from './test-tools/testing/drop-in/redis.ts';
export { default } from './test-tools/testing/drop-in/redis.ts';
