/** Learns from all recorded calls what is normal for a project's data, so that the fuzzer doesn't report its design. */
import type { ByteString } from '../../../base/bytes.ts';
import { elementsIn } from '../../profiler/command-work.ts';
import type { ReplayableCall } from '../../recorder/call-recorder.ts';
import { jsonShapeOf } from './json-value.ts';
import type { Run, ScratchEngine } from './scratch-engine.ts';

/** Returns the keys that a run has written, each with the last line that did so. */
export function writtenKeys({ commands }: Run): ReadonlyMap<ByteString, number> {
  return new Map(
    commands.flatMap(({ isWrite, keys, line }) => (isWrite ? keys.map((key) => [key, line] as const) : [])),
  );
}

/** Identifies a key across calls of one script: by its position in KEYS, or else by the line that first uses it. */
export function keyRoleOf(key: ByteString, call: ReplayableCall, { commands }: Run): string {
  const index = call.keys.indexOf(key);
  return index >= 0 ? `KEYS[${index + 1}]` : `line ${commands.find(({ keys }) => keys.includes(key))?.line}`;
}

/** A bulk call may touch thousands of keys. The first ones stand for the rest. */
const MAX_SAMPLED_KEYS = 100;

export class Baseline {
  /** For each script, whether every recorded call left the key in a role with a TTL. */
  readonly #hasTtlByScriptAndRole = new Map<string, Map<string, boolean>>();
  /** The keys that existed without a TTL, before or after any call. */
  readonly #persistentKeys = new Set<ByteString>();
  /** The sets of fields with which scripts have created hashes. */
  readonly #createdHashFieldSets = new Map<string, ReadonlySet<ByteString>>();

  /** The sets of fields of all hashes that scripts have used. */
  readonly #seenHashFieldSets = new Map<string, ReadonlySet<ByteString>>();
  /** The names in the commands with which scripts have written to hashes. */
  readonly #writtenHashFields = new Set<ByteString>();

  /** The shapes of the JSON that scripts have stored without having received or read JSON of that shape. */
  readonly #encodedJsonShapes = new Set<string>();

  /** Learns from a recorded call that has just been replayed on `scratch`. */
  addRun(script: string, call: ReplayableCall, run: Run, scratch: ScratchEngine): void {
    const roles = this.#hasTtlByScriptAndRole.get(script) ?? new Map<string, boolean>();
    this.#hasTtlByScriptAndRole.set(script, roles);
    for (const key of [...scratch.touchedKeys].slice(0, MAX_SAMPLED_KEYS)) {
      const ttl = scratch.send('PTTL', key);
      if (ttl === -2) continue;
      const role = keyRoleOf(key, call, run);
      roles.set(role, ttl !== -1 && roles.get(role) !== false);
      if (ttl === -1) this.#persistentKeys.add(key);
      addFieldSet(this.#seenHashFieldSets, key, scratch);
    }
    for (const { isWrite, name, argv } of run.commands)
      if (isWrite && name.startsWith('h')) for (const arg of argv.slice(2)) this.#writtenHashFields.add(arg);
    this.#addEncodedJson(call, run);
    for (const key of [...writtenKeys(run).keys()].slice(0, MAX_SAMPLED_KEYS))
      if (!call.data.some(({ name }) => name === key)) this.addCreatedKey(key, scratch);
  }

  #addEncodedJson({ args }: ReplayableCall, { commands }: Run): void {
    const shapesOf = (texts: readonly unknown[]) =>
      texts.flatMap((text) => (typeof text === 'string' && jsonShapeOf(text)) || []);
    const written = shapesOf(commands.flatMap(({ isWrite, argv }) => (isWrite ? argv : [])));
    if (written.length === 0) return;
    const given = new Set(
      shapesOf([...args, ...commands.flatMap(({ reply }) => elementsIn(reply) ?? [reply])]),
    );
    for (const shape of written) if (!given.has(shape)) this.#encodedJsonShapes.add(shape);
  }

  /** Whether scripts build JSON of this shape themselves, as a rate limiter does with its state. */
  isEncodedByScripts(json: ByteString): boolean {
    return this.#encodedJsonShapes.has(jsonShapeOf(json) ?? '');
  }

  /** Learns from a key that a script has just created. */
  addCreatedKey(key: ByteString, scratch: ScratchEngine): void {
    addFieldSet(this.#createdHashFieldSets, key, scratch);
  }

  alwaysExpires(script: string, key: ByteString, role: string): boolean {
    return this.#hasTtlByScriptAndRole.get(script)?.get(role) === true && !this.#persistentKeys.has(key);
  }

  /**
   * Whether a hash can plausibly exist without one of its fields. A record whose fields the scripts maintain has
   * invariants that the fuzzer can't know: a token bucket never has a count without a timestamp.
   */
  mayLackField(field: ByteString, fields: readonly ByteString[], source: ByteString): boolean {
    if (appearsInSource(field, source) && this.#writtenHashFields.has(field)) return false;
    const alike = (shapes: ReadonlyMap<string, ReadonlySet<ByteString>>) =>
      [...shapes.values()].filter((shape) => fields.some((each) => shape.has(each)));
    if (alike(this.#createdHashFieldSets).some((shape) => shape.has(field))) return false;
    // An optional field may come and go together with another one, such as a rate limit's maximum and its duration.
    const without = alike(this.#seenHashFieldSets).filter((shape) => !shape.has(field));
    return (
      without.length === 0 ||
      fields.every((other) => other === field || without.some((shape) => shape.has(other)))
    );
  }
}

export function appearsInSource(field: ByteString, source: ByteString): boolean {
  return source.includes(`'${field}'`) || source.includes(`"${field}"`);
}

/** A larger hash is a map, whose fields say nothing about other hashes. */
const MAX_RECORD_FIELDS = 100;

function addFieldSet(
  shapes: Map<string, ReadonlySet<ByteString>>,
  key: ByteString,
  scratch: ScratchEngine,
): void {
  const fields = scratch.typeOf(key) === 'hash' ? fieldsOf(key, scratch) : [];
  if (fields.length <= MAX_RECORD_FIELDS) shapes.set(fields.toSorted().join('\0'), new Set(fields));
}

export function fieldsOf(key: ByteString, scratch: ScratchEngine): readonly ByteString[] {
  return elementsIn(scratch.send('HKEYS', key)) as readonly ByteString[];
}
