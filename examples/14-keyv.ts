/**
 * Tests the expiry of a Keyv cache with a manual clock. Keyv's Redis store connects with node-redis over TCP.
 * Run: npm run example -- examples/14-keyv.ts
 */
import KeyvRedis, { Keyv } from '@keyv/redis';
import { Engine } from 'tidelock';

// Keyv sends an absolute expiry time, so the clock must start at the real time.
const engine = new Engine({ clock: 'manual', startMs: Date.now() });
const server = await engine.listen();
const cache = new Keyv({ store: new KeyvRedis(server.url), namespace: 'pages' });

await cache.set('home', { title: 'Welcome' }, 60_000);
console.log('found:', await cache.get('home'));
console.log(`as ${JSON.stringify(engine.call('KEYS', '*'))}`);
engine.clock.advance(3_600_000);
console.log('an hour later:', await cache.get('home'));

await cache.disconnect();
await engine.close();
