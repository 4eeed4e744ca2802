/** Turns the fuzzer's cases into findings for the user. */

import { makeSandboxes } from '../lint/sandbox/globals.ts';
import type { ReplayableCall } from '../recorder/call-recorder.ts';
import { readSignature } from '../typed-script/signature/signature.ts';
import type { FuzzFinding } from './finding.ts';
import type { FailingCase, Reproduction } from './fuzzer.ts';
import { faultIdOf } from './oracle.ts';
import { type Change, changedKeys, describeChange } from './replay/change.ts';
import { scriptIdOf } from './replay/scratch-engine.ts';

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
    ...(fault.scale !== undefined && { scale: fault.scale }),
  };
}

/** A slow script is a warning, unless the project's configuration makes it an error. */
export function withConfiguredSeverity<Finding extends FuzzFinding>(
  finding: Finding,
  configured: string | undefined,
): Finding {
  return finding.rule === 'slow-at-scale' && configured === 'error'
    ? { ...finding, severity: 'error' }
    : finding;
}

/** Whether a finding fails the run. Strict mode predates `slow-at-scale`, which must not fail an unchanged project. */
export function isFailure({ severity, rule }: FuzzFinding, isStrict: boolean): boolean {
  return severity === 'error' || (isStrict && rule !== 'slow-at-scale');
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

/**
 * Identifies the change behind a case, in several ways. Cases that share one of these are reported as one finding, even
 * if they are in different scripts.
 */
export function causesOf({ seed, change, fault }: FailingCase): readonly string[] {
  if (change.kind === 'earlier') return causesOfChange(change.change, change.call);
  // Without a change, each line is a bug of its own, and so is each slow line.
  if (change.kind === 'none' || change.kind === 'recorded' || fault.rule === 'slow-at-scale')
    return [`${faultIdOf(fault)} ${seed.script}`];
  return causesOfChange(change, seed.call);
}

function causesOfChange(change: Change, call: ReplayableCall): readonly string[] {
  if (change.kind === 'argument') {
    // Scripts that give an argument the same name usually get it from the same setting.
    const name = argumentsOf(call)[change.index] ?? '';
    return [`${change.value} ${name === '' ? `${change.index} ${scriptIdOf(call)}` : name}`];
  }
  if (change.kind === 'json-value') return [`json ${change.path || scriptIdOf(call)} ${change.to}`];
  // A JSON document moves between keys, and any of its numbers is spoiled by the same round trip through cjson.
  const property = change.kind === 'stored-number' ? change.property : undefined;
  const isMissing = change.kind === 'expired' || change.kind === 'missing-keys';
  const kind = `${isMissing ? 'missing-key' : change.kind} ${('field' in change && property === undefined && change.field) || ''}`;
  const keys = changedKeys(change);
  const roles = keys.map((key) => (call.keys.includes(key) ? call.keys.indexOf(key) : key));
  return [
    `${kind} ${roles} ${scriptIdOf(call)}`,
    // Keys whose names differ only in numbers, such as `job:1` and `job:2`, are of one kind.
    ...keys.map((key) => `${kind} key ${key.replace(/\d+/g, '0')}`),
    ...(property === undefined ? [] : [`property ${property.name}`]),
  ];
}
