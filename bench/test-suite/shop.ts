/** The application under test: an API with a rate limiter, a cache and a job queue, all on ioredis. */
import { type Job, Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { RateLimiterRedis } from 'rate-limiter-flexible';

export interface Order {
  readonly user: string;
  readonly item: string;
}

export const REQUESTS_PER_MINUTE = 20;

export class Shop {
  readonly redis = new Redis(process.env.REDIS_URL as string, { maxRetriesPerRequest: null });
  readonly orders: Queue<Order>;
  readonly #name: string;
  readonly #limiter: RateLimiterRedis;
  readonly #workers: Worker[] = [];

  /** @param name prefixes every key, so that test files can share a server */
  constructor(name: string) {
    this.#name = name;
    this.orders = new Queue(name, { connection: this.redis });
    this.#limiter = new RateLimiterRedis({
      storeClient: this.redis,
      keyPrefix: `${name}:limit`,
      points: REQUESTS_PER_MINUTE,
      duration: 60,
    });
  }

  async cached<Value>(key: string, load: () => Value): Promise<Value> {
    const hit = await this.redis.get(`${this.#name}:cache:${key}`);
    if (hit !== null) return JSON.parse(hit);
    const value = load();
    await this.redis.set(`${this.#name}:cache:${key}`, JSON.stringify(value), 'EX', 300);
    return value;
  }

  async invalidate(key: string): Promise<void> {
    await this.redis.del(`${this.#name}:cache:${key}`);
  }

  /** Rejects if the user is over the rate limit. */
  async order(order: Order): Promise<Job<Order>> {
    await this.#limiter.consume(order.user);
    return this.orders.add('order', order, { attempts: 2 });
  }

  startWorker(processor: (job: Job<Order>) => Promise<unknown>): Worker<Order> {
    const worker = new Worker(this.#name, processor, { connection: this.redis });
    this.#workers.push(worker);
    return worker;
  }

  async close(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.close()));
    await this.orders.close();
    await this.redis.quit();
  }
}
