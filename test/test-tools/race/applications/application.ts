/**
 * The shape of the sample applications, and the helpers that they share. Except for those in timing.ts, each was
 * written from a public bug report or a common tutorial, without looking at the explorer. They use only `setup`, `clients`, `steps` and `background`.
 */
import { randomUUID } from 'node:crypto';
import { createRequire } from 'node:module';
import type { Redis } from 'ioredis';
import type { Pool, PoolClient } from 'pg';
import type { ExploreOptions } from '../../../../src/race.ts';
import { sleep } from '../../../support/race/rewrites.ts';

/** The module-level clients that an application would import. */
export interface Services {
  readonly redis: Redis;
  readonly db: Pool;
}

/** Returns the `explore` options for the racy or the fixed version. */
export type Application = (isFixed: boolean, services: Services) => ExploreOptions;
export type Applications = Readonly<Record<string, Application>>;

export const SCHEMA = `
  CREATE TABLE users (id serial PRIMARY KEY, email text, name text, created_at timestamptz DEFAULT now());
  CREATE TABLE members (id serial PRIMARY KEY, email text UNIQUE);
  CREATE TABLE accounts (id int PRIMARY KEY, balance int, version int DEFAULT 0);
  CREATE TABLE products (id int PRIMARY KEY, price int, stock int);
  CREATE TABLE orders (id int PRIMARY KEY, status text);
  CREATE TABLE vouchers (code text PRIMARY KEY, used bool, expires_at timestamptz);
  CREATE TABLE jobs (id int PRIMARY KEY, status text, run_at timestamptz);
  CREATE TABLE bookings (id serial PRIMARY KEY, room int, guest text);
  CREATE TABLE events (id text PRIMARY KEY);
  CREATE TABLE invoices (number int, customer text)`;

/** This version of the package takes its bytes from a pool, and has no types. */
export const uuid: () => string = createRequire(import.meta.url)('uuid').v4;
export { sleep };
export const twice = (call: () => unknown) => [() => call(), () => call()];
export const json = (body: unknown, status = 200, headers = {}) => Response.json(body, { status, headers });

const RELEASE =
  "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

/** The single-server lock from Redis's documentation, with retries. */
export async function withLock<T>(redis: Redis, name: string, work: () => Promise<T>): Promise<T> {
  const token = randomUUID();
  for (let attempt = 0; !(await redis.set(`lock:${name}`, token, 'PX', 10_000, 'NX')); attempt++) {
    if (attempt === 20) throw new Error(`${name} is busy`);
    await sleep(50 + Math.random() * 50);
  }
  try {
    return await work();
  } finally {
    await redis.eval(RELEASE, 1, `lock:${name}`, token);
  }
}

export async function transaction<T>(db: Pool, work: (client: PoolClient) => Promise<T>): Promise<T> {
  const client = await db.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
}
