/** Chooses the record of a request. A standalone server has one, and a cluster has one in each hash slot. */

import { restartRecordKey, SlotRecordKeys } from '../message/key.ts';
import type { Request } from '../message/request.ts';

export class RecordKeys {
  /** The only record of a server that isn't sharded. */
  readonly single: string;
  /** Only set for a cluster, or for a proxy that has rejected keys in several slots. */
  bySlot: SlotRecordKeys | undefined;
  readonly #createBySlot: () => SlotRecordKeys;

  constructor(prefix: string, keyPrefix: string | undefined) {
    this.single = restartRecordKey(prefix);
    this.#createBySlot = () => new SlotRecordKeys(prefix, keyPrefix);
  }

  get isSharded(): boolean {
    return this.bySlot !== undefined;
  }

  useSlots(): void {
    this.bySlot ??= this.#createBySlot();
  }

  recordFor(key: string): string {
    return this.bySlot?.recordKeyInSlotOf(key) ?? this.single;
  }

  firstKeyOf({ script, firstKey, keys }: Request): string {
    const key = keys[0] ?? '';
    return this.isSharded && script.ignoresRecord === true ? key : (firstKey ?? this.recordFor(key));
  }
}
