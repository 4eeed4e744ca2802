/** Field validators for untrusted data, used to read histories and plans. */

/** The maximum length of a string field. */
const MAX_STRING_LENGTH = 4096;
/** The maximum length of an array field. */
const MAX_ARRAY_LENGTH = 10_000;

/** A validator for one field. */
export interface Validator {
  /** Describes a valid value, to complete the error message "FIELD must be …". */
  readonly expectation: string;
  readonly optional: boolean;
  accepts(value: unknown): boolean;
}

export const stringField: Validator = createValidator(
  `a string of at most ${MAX_STRING_LENGTH} characters`,
  isBoundedString,
);
export const timestampField: Validator = createValidator('a non-negative integer (microseconds)', isCount);
export const countField: Validator = createValidator('a non-negative integer', isCount);
export const integerField: Validator = createValidator('an integer', (value) => Number.isSafeInteger(value));
export const nonNegativeField: Validator = createValidator(
  'a non-negative number',
  (value) => Number.isFinite(value) && (value as number) >= 0,
);
export const booleanField: Validator = createValidator(
  'true or false',
  (value) => typeof value === 'boolean',
);
export const stringArrayField: Validator = createValidator('an array of strings', isStringArray);

/** @param expectation describes a valid value, to complete the error message "FIELD must be …" */
export function createValidator(expectation: string, accepts: (value: unknown) => boolean): Validator {
  return { expectation, optional: false, accepts };
}

/** Returns a copy of a validator that also accepts a missing field. */
export function optional({ expectation, accepts }: Validator): Validator {
  return { expectation, optional: true, accepts };
}

export function oneOf(...allowed: readonly string[]): Validator {
  return createValidator(`one of ${allowed.join(', ')}`, (value) => allowed.includes(value as string));
}

function isBoundedString(value: unknown): boolean {
  return typeof value === 'string' && value.length <= MAX_STRING_LENGTH;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function isStringArray(value: unknown): boolean {
  return Array.isArray(value) && value.length <= MAX_ARRAY_LENGTH && value.every(isBoundedString);
}

/** A parsed JSON object. */
export type JsonObject = Readonly<Record<string, unknown>>;

/** Whether a parsed value is an object and not an array. */
export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Validates an object's fields. Returns an error message, or undefined if all are valid. Fields whose validator is
 * undefined are skipped.
 */
export function checkFields(
  row: JsonObject,
  fields: Readonly<Record<string, Validator | undefined>>,
): string | undefined {
  for (const field in fields) {
    const validator = fields[field];
    if (validator === undefined || (validator.optional && row[field] === undefined)) continue;
    if (!validator.accepts(row[field])) return `${field} must be ${validator.expectation}`;
  }
  for (const field in row)
    if (!Object.hasOwn(fields, field)) return `unknown field ${formatJsonPreview(field)}`;
  return undefined;
}

/** Formats a value as shortened JSON for an error message. */
export function formatJsonPreview(value: unknown): string {
  return JSON.stringify(value)?.slice(0, 60) ?? 'undefined';
}
