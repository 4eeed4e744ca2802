/** Turns the fuzzer's cases into findings for the user. */
import type { ReplayableCall } from '../../embedded/engine/script/call-recorder.ts';
import { makeSandboxes } from '../lint/sandbox/globals.ts';
import { readSignature } from '../typed-script/signature/signature.ts';
import { type Change, changedKeys, describeChange } from './change.ts';
import type { FuzzFinding } from './finding.ts';
import { type FailingCase, type Reproduction, scriptIdOf } from './fuzzer.ts';
import { faultIdOf } from './oracle.ts';

/** @param fileOf names the script of an earlier call */
export function toFinding(
  { seed, change, fault, importance, leftBehind, after }: Reproduction,
  place: Pick<FuzzFinding, 'file' | 'line'>,
  fileOf: (call: ReplayableCall) => string = () => place.file,
): FuzzFinding {
  return {
    ...place,
    rule: fault.rule,
    severity: importance === 'error' ? 'error' : 'warning',
    message: fault.message,
    change: describeChange(change, seed.call, { argumentsOf, fileOf }),
    ...(after !== undefined && { after }),
    leftBehind,
  };
}

/** Returns the names that a script gives its arguments. An argument without one gets an empty string. */
function argumentsOf({ source, functionName }: ReplayableCall): readonly string[] {
  if (functionName !== undefined) return [];
  try {
    return readSignature(source, makeSandboxes())?.args.map(({ name }) => name.replace(/^arg\d*$/, '')) ?? [];
  } catch {
    // An invalid `tidelock: returns` comment only costs the names.
    return [];
  }
}

/** Identifies the change behind a case, so that one change that breaks several lines is reported once. */
export function causeOf({ seed, change, fault }: FailingCase): string {
  if (change.kind === 'earlier') return causeOfChange(change.change, change.call);
  // Without a change, each line is a bug of its own.
  if (change.kind === 'none' || change.kind === 'recorded') return `${faultIdOf(fault)} ${seed.script}`;
  return causeOfChange(change, seed.call);
}

function causeOfChange(change: Change, call: ReplayableCall): string {
  if (change.kind === 'argument') {
    // Scripts that give an argument the same name usually get it from the same setting.
    const name = argumentsOf(call)[change.index] ?? '';
    return `${change.value} ${name === '' ? `${change.index} ${scriptIdOf(call)}` : name}`;
  }
  const kind = change.kind === 'expired' ? 'missing-key' : change.kind;
  const keys = changedKeys(change).map((key) => (call.keys.includes(key) ? call.keys.indexOf(key) : key));
  return `${kind} ${keys} ${'field' in change ? change.field : ''} ${scriptIdOf(call)}`;
}
