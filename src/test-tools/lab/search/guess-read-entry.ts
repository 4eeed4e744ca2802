/** Guesses from a probe's writes how a lock stores its holders, and formats the adapter's `readEntry` for that. */
import type { WrittenKey } from '../instance/server.ts';

/** The only resource that the probe locks. */
export const RESOURCE = 'r1';

export function formatReadEntry({ key, type }: WrittenKey, writes: readonly WrittenKey[]): string {
  const index = key.lastIndexOf(RESOURCE);
  const [prefix, suffix] = [key.slice(0, index), key.slice(index + RESOURCE.length)];
  const entryWrites = writes.filter((each) => each.key === key);
  const { parameters, properties, guard } = guessEntryLayout(type, entryWrites);
  const guards = [prefix && `key.startsWith(${quote(prefix)})`, suffix && `key.endsWith(${quote(suffix)})`];
  const condition = [...guards, guard].filter(Boolean).join(' && ');
  const resource = key === RESOURCE ? 'key' : `key.slice(${prefix.length}${suffix && `, -${suffix.length}`})`;
  const lock = `{ resource: ${resource}, ${properties} }`;
  const body = condition === '' ? lock : `${condition} ? ${lock} : undefined`;
  return `readEntry: (key, { ${parameters} }) => (${body}),`;
}

/** Returns the fragments of `readEntry` that depend on where an entry stores its holder. */
function guessEntryLayout(type: string, writes: readonly WrittenKey[]) {
  if (type === 'zset')
    return { parameters: 'name, value, ttlMs', properties: 'holder: name, expiresAtMs: Number(value)' };
  const field = type === 'hash' ? findHolderField(writes) : undefined;
  if (field === undefined) return { parameters: 'name', properties: 'holder: name' };
  return { parameters: 'name, value', properties: 'holder: value', guard: `name === ${quote(field)}` };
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
