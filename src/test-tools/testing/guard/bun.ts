/**
 * Applies the guard to Bun's `RedisClient`, which connects in native code. A client only connects on its first command, and
 * doesn't reveal its URL. So the constructor records that, and the commands check it.
 */
import { tryOrUndefined } from '../../../base/error.ts';
import { normalizeAddress } from '../../intercept/base/address.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { checkServer } from './verdict.ts';

type ClientClass = new (url?: string) => object;

const HARMLESS_METHODS = ['constructor', 'close', 'ping'];

export function hookBunClient(): void {
  const bun = Reflect.get(mainGlobal, 'Bun') as { RedisClient?: ClientClass } | undefined;
  if (bun?.RedisClient === undefined) return;
  const { env } = mainGlobal.process;
  const defaultUrl = (): string => env.REDIS_URL || env.VALKEY_URL || 'localhost';
  const urls = new WeakMap<object, string>();
  const { prototype } = bun.RedisClient;
  bun.RedisClient = new Proxy(bun.RedisClient, {
    construct(target, args, newTarget) {
      const client: object = Reflect.construct(target, args, newTarget);
      urls.set(client, String(args[0] ?? defaultUrl()));
      return client;
    },
  });
  for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (typeof method !== 'function' || HARMLESS_METHODS.includes(name)) continue;
    prototype[name] = function (this: object, ...args: unknown[]) {
      const url = urls.get(this) ?? defaultUrl();
      const error = checkServer(
        tryOrUndefined(() => normalizeAddress(url.replace(/^[\w+]+\+unix:/, 'unix:'))) ?? '',
      );
      if (error !== undefined) return Promise.reject(error);
      const result = method.apply(this, args);
      return name === 'duplicate' ? result.then((copy: object) => urls.set(copy, url) && copy) : result;
    };
  }
}
