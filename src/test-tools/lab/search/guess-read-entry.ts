/** Guesses from a probe's writes how a lock stores its holders, and formats the adapter's `readEntry` for that. */
import type { WrittenKey } from '../instance/server.ts';

/** The only resource that the probe locks. */
export const RESOURCE = 'r1';

export function formatReadEntry({ key, type }: WrittenKey, writes: readonly WrittenKey[]): string {
  const index = key.lastIndexOf(RESOURCE);
  const [prefix, suffix] = [key.slice(0, index), key.slice(index + RESOURCE.length)];
  const field = type === 'hash' ? findHolderField(writes) : undefined;
  const conditions = [
    ...(prefix === '' ? [] : [`key.startsWith(${quote(prefix)})`]),
    ...(suffix === '' ? [] : [`key.endsWith(${quote(suffix)})`]),
    ...(field === undefined ? [] : [`name === ${quote(field)}`]),
  ];
  const bounds = suffix === '' ? `${prefix.length}` : `${prefix.length}, -${suffix.length}`;
  const resource = key === RESOURCE ? 'key' : `key.slice(${bounds})`;
  const expiry = type === 'zset' ? ', expiresAtMs: Number(value)' : '';
  const lock = `{ resource: ${resource}, holder: ${field === undefined ? 'name' : 'value'}${expiry} }`;
  const parameters = type === 'zset' ? 'name, value, ttlMs' : field === undefined ? 'name' : 'name, value';
  const body = conditions.length === 0 ? lock : `${conditions.join(' && ')} ? ${lock} : undefined`;
  return `readEntry: (key, { ${parameters} }) => (${body}),`;
}

/**
 * Returns the field of a hash whose value seems to identify the holder. Returns undefined if the fields' names differ
 * from holder to holder, as in Redisson.
 */
function findHolderField(writes: readonly WrittenKey[]): string | undefined {
  const valuesByField = new Map<string, Set<string>>();
  for (const { name, value } of writes.flatMap(({ entries }) => entries))
    valuesByField.set(name, (valuesByField.get(name) ?? new Set<string>()).add(value));
  if (writes.every(({ entries }) => entries.length < valuesByField.size)) return undefined;
  const varying = [...valuesByField].filter(([, values]) => values.size > 1);
  const hasText = ([, values]: (typeof varying)[number]) =>
    [...values].some((each) => Number.isNaN(Number(each)));
  return (varying.find(hasText) ?? varying[0])?.[0];
}

function quote(text: string): string {
  return /^[ -&(-[\]-~]*$/.test(text) ? `'${text}'` : JSON.stringify(text);
}
