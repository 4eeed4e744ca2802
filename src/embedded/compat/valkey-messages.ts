/** Rewords errors that mention Redis when the engine imitates Valkey. */
import { ErrorReply } from '../../base/reply.ts';
import type { ServerVersion } from '../../base/version.ts';

/** Phrases from which Valkey dropped the product name. Everywhere else it replaces "Redis" with "Valkey". */
const VALKEY_PHRASE_REPLACEMENTS: readonly (readonly [words: string, instead: string])[] = [
  ['This Redis instance', 'This instance'],
  ['have a Redis configuration', 'have a configuration'],
  ['in the Redis configuration', 'in the configuration'],
  ['since Redis 4.0 if', 'if'],
];

export function rewordForProduct({ product }: Pick<ServerVersion, 'product'>, error: ErrorReply): ErrorReply {
  if (product === 'redis') return error;
  const text = VALKEY_PHRASE_REPLACEMENTS.reduce(
    (left, [words, instead]) => left.replace(words, instead),
    `${error.text}`,
  );
  return new ErrorReply(text.replaceAll('Redis', 'Valkey'));
}
