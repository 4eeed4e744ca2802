/**
 * The schema of a history: a validator for each field of each event kind. The types ensure that no field is forgotten.
 */
import type { Assumptions, EventKind, GuaranteeLimits, LabEvent, RunHeader } from './event.ts';
import {
  booleanField,
  checkFields,
  countField,
  formatJsonPreview,
  integerField,
  isJsonObject,
  type JsonObject,
  nonNegativeField,
  oneOf,
  optional,
  stringArrayField,
  stringField,
  timestampField,
  type Validator,
} from './field-validator.ts';

type FieldValidators<JsonObject> = {
  readonly [Field in Exclude<keyof JsonObject, 'kind' | 'at'>]-?: Validator;
};
type EventSchemas = { readonly [Kind in EventKind]: FieldValidators<Extract<LabEvent, { kind: Kind }>> };

const CLIENT_FIELDS = { client: stringField };
const CALL_FIELDS = { client: stringField, op: countField };
const LOCK_FIELDS = { client: stringField, lock: countField };
const KEY_FIELDS = { instance: stringField, key: stringField, owner: stringField };
const KEY_REMOVAL_FIELDS = { ...KEY_FIELDS, ownTtlStartUs: optional(timestampField) };
const KEY_WRITE_FIELDS = { ...KEY_FIELDS, untilUs: optional(timestampField), by: optional(stringField) };
const LINK_FIELDS = { instance: stringField, client: stringField };
const MESSAGE_FIELDS = { ...LINK_FIELDS, message: countField, way: oneOf('to', 'from'), text: stringField };
const MISBEHAVIOUR_FIELDS = { client: stringField, text: stringField };
const DATA_LOSS_FIELDS = {
  instance: stringField,
  memory: oneOf('kept', 'stale', 'empty'),
  lost: stringArrayField,
};

const EVENT_SCHEMAS: EventSchemas = {
  acquire: {
    ...CALL_FIELDS,
    resource: stringField,
    resources: optional(stringArrayField),
    ttlUs: countField,
    mode: oneOf('exclusive', 'shared'),
    limit: countField,
  },
  extend: { ...CALL_FIELDS, lock: countField, ttlUs: countField },
  release: { ...CALL_FIELDS, lock: countField },
  abort: CALL_FIELDS,
  granted: {
    ...CALL_FIELDS,
    untilUs: optional(timestampField),
    token: optional(countField),
    isTtlOnly: optional(booleanField),
    isHeldUntilReleased: optional(booleanField),
  },
  refused: { ...CALL_FIELDS, error: stringField },
  failed: { ...CALL_FIELDS, error: stringField },
  settled: CALL_FIELDS,
  told: { ...LOCK_FIELDS, cause: oneOf('deadline', 'lost', 'failed') },
  asked: { ...LOCK_FIELDS, held: booleanField, untilUs: optional(timestampField) },
  ran: { ...LOCK_FIELDS, periodUs: countField },
  adopted: { ...LOCK_FIELDS, ticket: stringField },
  enter: LOCK_FIELDS,
  leave: LOCK_FIELDS,
  write: {
    ...LOCK_FIELDS,
    resource: stringField,
    read: countField,
    value: countField,
    accepted: booleanField,
    token: optional(countField),
  },
  pause: CLIENT_FIELDS,
  suspend: CLIENT_FIELDS,
  resume: CLIENT_FIELDS,
  kill: CLIENT_FIELDS,
  restart: CLIENT_FIELDS,
  'clock-step': { node: stringField, byUs: integerField },
  'clock-rate': { node: stringField, rate: nonNegativeField },
  'key-granted': KEY_WRITE_FIELDS,
  'key-extended': KEY_WRITE_FIELDS,
  'key-released': KEY_REMOVAL_FIELDS,
  'key-expired': KEY_REMOVAL_FIELDS,
  'key-evicted': KEY_REMOVAL_FIELDS,
  crash: { instance: stringField },
  slow: { instance: stringField, forUs: countField },
  lag: { instance: stringField, byUs: countField },
  isolated: { instance: stringField },
  rejoined: { instance: stringField },
  back: DATA_LOSS_FIELDS,
  flush: DATA_LOSS_FIELDS,
  failover: DATA_LOSS_FIELDS,
  partition: { ...LINK_FIELDS, way: oneOf('to', 'from', 'both') },
  heal: LINK_FIELDS,
  reset: LINK_FIELDS,
  delay: { ...LINK_FIELDS, byUs: countField },
  unsubscribe: { ...LINK_FIELDS, forUs: countField },
  sent: MESSAGE_FIELDS,
  delivered: MESSAGE_FIELDS,
  lost: MESSAGE_FIELDS,
  'leaked-timer': MISBEHAVIOUR_FIELDS,
  'unhandled-rejection': MISBEHAVIOUR_FIELDS,
  'real-time': MISBEHAVIOUR_FIELDS,
  'busy-loop': MISBEHAVIOUR_FIELDS,
  threw: MISBEHAVIOUR_FIELDS,
  'lost-error': MISBEHAVIOUR_FIELDS,
  healed: {},
  end: {},
};

const HEADER_SCHEMA: {
  readonly [Field in Exclude<keyof RunHeader, 'kind' | 'version'>]-?: Validator | undefined;
} = {
  seed: integerField,
  replay: stringField,
  library: stringField,
  instances: stringArrayField,
  clients: stringArrayField,
  assumptions: undefined,
  promises: undefined,
};
/** A validator for each of the assumptions that the header of a run can declare. */
export const ASSUMPTION_SCHEMA: { readonly [Field in keyof Assumptions]-?: Validator } = {
  clockRateBound: nonNegativeField,
  clockStepUs: countField,
  amnesia: countField,
  evictions: countField,
  pauseUs: countField,
  delayUs: countField,
};
const GUARANTEE_SCHEMA: { readonly [Field in keyof GuaranteeLimits]-?: Validator } = {
  settleUs: countField,
  progressUs: countField,
  orphanUs: countField,
  ownTtlUs: optional(countField),
  tellUs: optional(countField),
  bypass: optional(countField),
  failovers: optional(countField),
  fenced: booleanField,
};

/** Validates a parsed event. Returns an error message, or undefined if it is valid. */
export function checkEvent(row: JsonObject): string | undefined {
  const { kind, at, ...rest } = row;
  if (typeof kind !== 'string' || !Object.hasOwn(EVENT_SCHEMAS, kind))
    return `unknown event kind ${formatJsonPreview(kind)}`;
  if (!timestampField.accepts(at)) return `at must be ${timestampField.expectation}`;
  return checkFields(rest, EVENT_SCHEMAS[kind as EventKind]);
}

/** Validates a parsed header. Returns an error message, or undefined if it is valid. */
export function checkHeader(row: JsonObject): string | undefined {
  const { kind, version, assumptions, promises, ...rest } = row;
  if (kind !== 'run' || version !== 1)
    return 'a history must start with a header of kind "run" and version 1';
  return (
    checkFields(rest, HEADER_SCHEMA) ??
    checkHeaderSection('assumptions', assumptions, ASSUMPTION_SCHEMA) ??
    checkHeaderSection('promises', promises, GUARANTEE_SCHEMA)
  );
}

function checkHeaderSection(
  name: string,
  part: unknown,
  fields: Readonly<Record<string, Validator>>,
): string | undefined {
  if (!isJsonObject(part)) return `${name} must be an object`;
  const wrong = checkFields(part, fields);
  return wrong === undefined ? undefined : `${name}: ${wrong}`;
}
