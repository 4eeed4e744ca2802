/**
 * Follows a change into the later calls of the same test. Each later call runs on its recorded data, except for the keys
 * that the change has affected. That is only sound while the test itself leaves those keys alone, so the replay stops at
 * a key whose recorded value differs from what the unchanged calls left in it.
 */
import type { ByteString } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import type { RecordedCall, StoredKey } from '../recorder/call-recorder.ts';
import { type Fault, faultIdOf, findFaults } from './oracle.ts';
import { applyChange, type Change, stepLimit } from './replay/change.ts';
import type { Run, ScratchEngine } from './replay/scratch-engine.ts';

interface Replay {
  readonly run: Run;
  readonly faults: readonly Fault[];
  /** Each key that the call used, as the call left it. */
  readonly keysAfter: ReadonlyMap<ByteString, StoredKey | undefined>;
}

/** A key that a change has affected: its contents with the change, and its payload without. */
interface AffectedKey {
  readonly changed: StoredKey | undefined;
  readonly unchangedPayload: ByteString | undefined;
}

/** A later call that fails, with the data that the change has left for it. */
export interface LaterFailure {
  readonly call: RecordedCall;
  readonly run: Run;
  readonly faults: readonly Fault[];
}

const UNCHANGED: Change = { kind: 'none' };

const payloadIn = ({ data }: RecordedCall, key: ByteString): ByteString | undefined =>
  data.find(({ name }) => name === key)?.payload;

export class SequenceReplayer {
  readonly #unchangedReplays = new WeakMap<RecordedCall, Replay>();

  /** Applies a change to the first call, and returns the first later call that it breaks. */
  follow(scratch: ScratchEngine, calls: readonly RecordedCall[], change: Change): LaterFailure | undefined {
    const affected = new Map<ByteString, AffectedKey>();
    for (const [i, recorded] of calls.entries()) {
      const unchanged = this.#unchangedReplays.get(recorded) ?? replay(scratch, recorded, UNCHANGED);
      this.#unchangedReplays.set(recorded, unchanged);
      const call = withAffectedKeys(recorded, affected, unchanged);
      if (call === undefined) return undefined;
      const { run, faults: all, keysAfter } = replay(scratch, call, i === 0 ? change : UNCHANGED);
      // A key that wasn't recorded would look missing, which would be a second change.
      const isKnown = (key: ByteString) =>
        affected.has(key) || call.completelyRecordedKeys?.includes(key) !== false;
      if (![...keysAfter.keys()].every(isKnown)) return undefined;
      const faults = all.filter(
        (each) => !unchanged.faults.some((known) => faultIdOf(known) === faultIdOf(each)),
      );
      if (faults.length > 0) return i === 0 ? undefined : { call, run, faults };
      // An application that gets an error doesn't go on as it did in the test.
      if (run.reply instanceof ErrorReply && !(unchanged.run.reply instanceof ErrorReply)) return undefined;
      for (const key of new Set([...keysAfter.keys(), ...unchanged.keysAfter.keys()])) {
        const changed = scratch.copyKey(key);
        const unchangedPayload = unchanged.keysAfter.has(key)
          ? unchanged.keysAfter.get(key)?.payload
          : (affected.get(key) ?? { unchangedPayload: payloadIn(recorded, key) }).unchangedPayload;
        if (changed?.payload === unchangedPayload) affected.delete(key);
        else affected.set(key, { changed, unchangedPayload });
      }
      // Missing keys are tried on every call anyway.
      if (![...affected.values()].some(({ changed }) => changed !== undefined)) return undefined;
    }
    return undefined;
  }
}

function replay(scratch: ScratchEngine, recorded: RecordedCall, change: Change): Replay {
  const call = applyChange(scratch, recorded, change);
  const run = scratch.run(call, stepLimit(change, call));
  const faults = findFaults(call, run, { scratch, mustExpire: () => false, mayRoundIntegers: false });
  return {
    run,
    faults,
    keysAfter: new Map([...scratch.touchedKeys].map((key) => [key, scratch.copyKey(key)])),
  };
}

/** Returns the call with the affected keys in its data, or undefined if the test has modified one that the call uses. */
function withAffectedKeys(
  call: RecordedCall,
  affected: ReadonlyMap<ByteString, AffectedKey>,
  { keysAfter: usedKeys }: Replay,
): RecordedCall | undefined {
  for (const [key, { unchangedPayload }] of affected)
    if (usedKeys.has(key) && payloadIn(call, key) !== unchangedPayload) return undefined;
  const others = call.data.filter(({ name }) => !affected.has(name));
  return { ...call, data: [...others, ...[...affected.values()].flatMap(({ changed }) => changed ?? [])] };
}
