/**
 * `tidelock/ioredis` is a drop-in replacement for the `ioredis` module in tests. It loads your installed ioredis (5 or
 * later) and connects its clients to embedded servers. Clients with the same host and port share their data.
 *
 * @example
 * ```ts
 * vi.mock('ioredis', () => import('tidelock/ioredis')); // Vitest
 * jest.mock('ioredis', () => require('tidelock/ioredis')); // Jest
 * ```
 */
export * from './test-tools/testing/drop-in/ioredis.ts';
export { default } from './test-tools/testing/drop-in/ioredis.ts';
