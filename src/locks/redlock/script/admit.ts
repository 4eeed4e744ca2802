/** Applies one step of a recovery to a server's record. */

import source from '../../../../lua/locks/admit.lua';
import { parseKeywords } from '../message/answer.ts';
import { encodeArgs, type Request } from '../message/request.ts';

export const ADMIT = {
  name: 'admit',
  source,
  head: 'head',
  callArgs: ['flags'],
  isUnbatched: true,
  keys: [],
  args: ['step', 'least_high', 'given'],
} as const;

export type Admission =
  | { readonly step: 'bootstrap'; readonly initialCounter: number; readonly markers: readonly string[] }
  | { readonly step: 'quarantine'; readonly durationMs: number }
  | { readonly step: 'recover'; readonly initialCounter: number; readonly untilMs: number };

export function admitRequest(
  record: string,
  admission: Admission,
): Request<{ kind: 'admitted' | 'unchanged' }> {
  const { step } = admission;
  const args = encodeArgs(ADMIT.args, {
    step,
    least_high: step === 'quarantine' ? 0 : admission.initialCounter,
    given:
      step === 'bootstrap'
        ? admission.markers.join(' ')
        : step === 'recover'
          ? admission.untilMs
          : admission.durationMs,
  });
  return { script: ADMIT, firstKey: record, keys: [], args, parse: parseKeywords('admitted', 'unchanged') };
}
