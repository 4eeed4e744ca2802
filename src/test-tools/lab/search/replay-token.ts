/**
 * Encodes and decodes replay tokens. A token contains the library, level, seed and the plan itself, so it stays valid
 * when plan generation changes. The format is deflated JSON behind a checksum, in base64url.
 */

import { createHash } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { enableCrossCopyInstanceof } from '../../../base/error.ts';
import type { Level } from '../adapter/adapter.ts';
import { isJsonObject } from '../history/field-validator.ts';
import type { CompletePlan, Plan } from '../run/plan.ts';
import { diffFromDefaultPlan, PlanError, readPlan } from './plan-schema.ts';

/** The contents of a replay token: everything needed to repeat a run. */
export interface Replay {
  /** The `name` of the library's adapter. */
  readonly library: string;
  /** How the network is simulated. */
  readonly level: Level;
  /** The seed of the run. */
  readonly seed: number;
  /** The machines, workload and faults of the run. */
  readonly plan: Plan;
}

/** A {@link Replay} whose plan has all its optional fields filled in. */
export interface CompleteReplay extends Replay {
  /** The plan, with all defaults filled in. */
  readonly plan: CompletePlan;
}

/** Thrown by {@link readToken} if a string is not a valid replay token. */
export class TokenError extends Error {
  static {
    enableCrossCopyInstanceof(TokenError, 'TokenError');
  }
  override readonly name = 'TokenError';
}

/** The prefix of every token. It includes the format version, so tokens of other versions are rejected. */
const TOKEN_PREFIX = 'tl1-';
const CHECKSUM_BYTES = 4;
/** The maximum length of a token. MAX_DECOMPRESSED_BYTES limits its decompressed size. */
export const MAX_TOKEN_LENGTH = 64 * 1024;
const MAX_DECOMPRESSED_BYTES = 1024 * 1024;
const MAX_NAME_LENGTH = 200;

/**
 * Encodes a run as a replay token. The token starts with `tl1-` and contains only letters, digits, `-` and `_`.
 *
 * @example
 * ```ts
 * const replayToken = writeToken({ library: adapter.name, level: 'port', seed: 1, plan });
 * ```
 */
export function writeToken({ library, level, seed, plan }: Replay): string {
  const json = JSON.stringify([library, level, seed, diffFromDefaultPlan(plan)]);
  const packed = deflateRawSync(Buffer.from(json, 'utf8'), { level: 9 });
  return TOKEN_PREFIX + Buffer.concat([checksumOf(packed), packed]).toString('base64url');
}

/**
 * Decodes a replay token. Pass the result to {@link repeat}.
 *
 * @throws TokenError if the token is incomplete, corrupted or invalid
 */
export function readToken(token: string): CompleteReplay {
  const text = token.trim();
  if (!text.startsWith(TOKEN_PREFIX)) throw new TokenError(`A replay token must start with ${TOKEN_PREFIX}`);
  if (text.length > MAX_TOKEN_LENGTH)
    throw new TokenError(`A replay token can't be longer than ${MAX_TOKEN_LENGTH} characters`);
  const coded = text.slice(TOKEN_PREFIX.length);
  if (!/^[\w-]+$/.test(coded))
    throw new TokenError(
      'A replay token contains only letters, digits, - and _. Check that you copied it completely, without line breaks.',
    );
  const bytes = Buffer.from(coded, 'base64url');
  const packed = bytes.subarray(CHECKSUM_BYTES);
  if (bytes.length <= CHECKSUM_BYTES || !checksumOf(packed).equals(bytes.subarray(0, CHECKSUM_BYTES)))
    throw new TokenError('The replay token has a wrong checksum. Check that you copied it completely.');
  return parseReplay(decompressToken(packed));
}

function decompressToken(packed: Buffer): unknown {
  try {
    return JSON.parse(inflateRawSync(packed, { maxOutputLength: MAX_DECOMPRESSED_BYTES }).toString('utf8'));
  } catch {
    throw new TokenError("The replay token can't be decompressed");
  }
}

function parseReplay(content: unknown): CompleteReplay {
  if (!Array.isArray(content) || content.length !== 4)
    throw new TokenError('The replay token must contain a library, level, seed and plan');
  const [library, level, seed, changes] = content as readonly unknown[];
  if (typeof library !== 'string' || library.length > MAX_NAME_LENGTH)
    throw new TokenError('The replay token has no valid library');
  if (level !== 'port' && level !== 'socket') throw new TokenError('The replay token has no valid level');
  if (!Number.isSafeInteger(seed)) throw new TokenError('The replay token has no valid seed');
  if (!isJsonObject(changes)) throw new TokenError('The replay token has no valid plan');
  try {
    return { library, level, seed: seed as number, plan: readPlan(changes) };
  } catch (error) {
    if (error instanceof PlanError)
      throw new TokenError(`The replay token has an invalid plan: ${error.message}`);
    throw error;
  }
}

function checksumOf(packed: Buffer): Buffer {
  return createHash('sha256').update(packed).digest().subarray(0, CHECKSUM_BYTES);
}
