/**
 * Converts plans to and from the JSON in replay tokens. Only differences from the default plan are stored. Every field
 * is validated on reading, so any token gives either a valid plan or a clear error.
 */

import { ASSUMPTION_SCHEMA } from '../history/event-schema.ts';
import {
  checkFields,
  countField,
  createValidator,
  formatJsonPreview,
  integerField,
  isJsonObject,
  type JsonObject,
  nonNegativeField,
  oneOf,
  stringField,
  type Validator,
} from '../history/field-validator.ts';
import { TOPOLOGIES } from '../instance/deployment.ts';
import {
  type CompletePlan,
  checkPlan,
  type Fault,
  type FaultKind,
  PLAN_LIMITS,
  type Plan,
  type PlanChanges,
  planOf,
} from '../run/plan.ts';

/** Thrown for data that is not a valid plan. */
export class PlanError extends Error {
  override readonly name = 'PlanError';
}

const fractionField: Validator = createValidator(
  'a number from 0 to 1',
  (value) => nonNegativeField.accepts(value) && (value as number) <= 1,
);
const dataLossField: Validator = createValidator(
  "a non-negative integer or 'all'",
  (value) => value === 'all' || countField.accepts(value),
);

const NODE_FAULT_FIELDS = { kind: stringField, node: stringField, atMs: countField };
const LINK_FAULT_FIELDS = { kind: stringField, client: stringField, instance: stringField, atMs: countField };

/** The fields of each kind of fault. */
const FAULT_SCHEMAS: {
  readonly [Kind in FaultKind]: Readonly<Record<keyof Extract<Fault, { kind: Kind }>, Validator>>;
} = {
  pause: { ...NODE_FAULT_FIELDS, forMs: countField },
  suspend: { ...NODE_FAULT_FIELDS, forMs: countField },
  kill: { ...NODE_FAULT_FIELDS, forMs: countField },
  'clock-step': { ...NODE_FAULT_FIELDS, byMs: integerField },
  'clock-rate': { ...NODE_FAULT_FIELDS, driftPpm: integerField },
  crash: { ...NODE_FAULT_FIELDS, forMs: countField, losesMs: dataLossField },
  failover: { ...NODE_FAULT_FIELDS, lagMs: countField },
  lag: { ...NODE_FAULT_FIELDS, forMs: countField, byMs: countField },
  isolate: { ...NODE_FAULT_FIELDS, forMs: countField },
  flush: NODE_FAULT_FIELDS,
  evict: NODE_FAULT_FIELDS,
  snapshot: { ...NODE_FAULT_FIELDS, forMs: countField, agoMs: countField, losesShare: fractionField },
  'slow-start': { ...NODE_FAULT_FIELDS, forMs: countField, agoMs: countField },
  failback: { ...NODE_FAULT_FIELDS, lagMs: countField },
  partition: { ...LINK_FAULT_FIELDS, forMs: countField, way: oneOf('to', 'from', 'both') },
  slow: { ...LINK_FAULT_FIELDS, forMs: countField, byMs: countField },
  loss: { ...LINK_FAULT_FIELDS, forMs: countField, share: fractionField },
  reset: LINK_FAULT_FIELDS,
  unsubscribe: { ...LINK_FAULT_FIELDS, forMs: countField },
};

export const FAULT_KINDS = Object.keys(FAULT_SCHEMAS) as readonly FaultKind[];

const topologyField = oneOf(...TOPOLOGIES);

const DELAYED_MESSAGE_SCHEMA = { nth: countField, byMs: countField };

const WORKLOAD_SCHEMA: Readonly<Record<keyof Plan['workload'], Validator>> = {
  resources: countField,
  callers: countField,
  rounds: countField,
  ttlMs: countField,
  waitMs: countField,
  thinkMs: countField,
  workMs: countField,
  extends: fractionField,
  overruns: fractionField,
  releasesTwice: fractionField,
  abandons: fractionField,
  aborts: fractionField,
  uses: fractionField,
  joins: fractionField,
  nests: fractionField,
  schedules: fractionField,
  leads: fractionField,
  transfers: fractionField,
};

const SECTION_SCHEMAS: Readonly<Record<string, Readonly<Record<string, Validator>>>> = {
  workload: WORKLOAD_SCHEMA,
  network: { leastUs: countField, mostUs: countField, lossShare: fractionField, jitterShare: fractionField },
  clocks: { driftPpm: countField, offsetMs: countField },
  assumptions: ASSUMPTION_SCHEMA,
  promises: {
    settleUs: countField,
    progressUs: countField,
    orphanUs: countField,
    bypass: countField,
    failovers: countField,
  },
};

/** Returns the differences from the default plan. Passing them to `planOf` recreates the plan. */
export function diffFromDefaultPlan(plan: Plan): PlanChanges {
  const defaultPlan = planOf() as unknown as JsonObject;
  const changes: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(plan)) {
    const before = defaultPlan[name];
    if (isJsonObject(value) && isJsonObject(before)) {
      const fields = Object.entries(value).filter(([field, one]) => one !== before[field]);
      if (fields.length > 0) changes[name] = Object.fromEntries(fields);
    } else if (Array.isArray(value) ? value.length > 0 : value !== before) changes[name] = value;
  }
  return changes as PlanChanges;
}

/**
 * Validates untrusted data and creates a plan from it.
 * @throws PlanError that names the invalid field
 */
export function readPlan(changes: unknown): CompletePlan {
  if (!isJsonObject(changes)) throw new PlanError('a plan must be an object');
  const {
    faults = [],
    late = [],
    instances,
    clients,
    healMs,
    lateCalls,
    heldUntilReleased,
    recoveredAtMs,
    topology = 'single',
    ...parts
  } = changes;
  if (!topologyField.accepts(topology)) throw new PlanError(`topology must be ${topologyField.expectation}`);
  for (const [name, value] of Object.entries({ instances, clients, healMs, recoveredAtMs }))
    if (value !== undefined && !countField.accepts(value))
      throw new PlanError(`${name} must be ${countField.expectation}`);
  for (const [name, part] of Object.entries(parts)) checkSection(name, part);
  if (!Array.isArray(faults) || faults.length > PLAN_LIMITS.faults)
    throw new PlanError(`faults must be an array of at most ${PLAN_LIMITS.faults} items`);
  faults.forEach(checkFaultFields);
  if (!Array.isArray(late) || late.length > PLAN_LIMITS.faults)
    throw new PlanError(`late must be an array of at most ${PLAN_LIMITS.faults} items`);
  late.forEach(checkDelayedMessage);
  const defaultPlan = planOf() as unknown as JsonObject;
  const merged: Record<string, unknown> = { ...defaultPlan, topology, faults, late };
  if (instances !== undefined) merged.instances = instances;
  if (clients !== undefined) merged.clients = clients;
  if (healMs !== undefined) merged.healMs = healMs;
  if (lateCalls !== undefined) merged.lateCalls = lateCalls;
  if (recoveredAtMs !== undefined) merged.recoveredAtMs = recoveredAtMs;
  if (heldUntilReleased !== undefined) merged.heldUntilReleased = heldUntilReleased;
  for (const [name, part] of Object.entries(parts))
    merged[name] = { ...(defaultPlan[name] as JsonObject), ...(part as JsonObject) };
  const plan = merged as unknown as CompletePlan;
  try {
    checkPlan(plan);
  } catch (error) {
    throw new PlanError((error as Error).message);
  }
  return plan;
}

function checkSection(name: string, part: unknown): void {
  if (!Object.hasOwn(SECTION_SCHEMAS, name)) throw new PlanError(`unknown field ${formatJsonPreview(name)}`);
  if (!isJsonObject(part)) throw new PlanError(`${name} must be an object`);
  const validators = SECTION_SCHEMAS[name] ?? {};
  const known = Object.fromEntries(
    Object.entries(validators).filter(([field]) => Object.hasOwn(part, field)),
  );
  const wrong = checkFields(part, known);
  if (wrong !== undefined) throw new PlanError(`${name}: ${wrong}`);
}

function checkDelayedMessage(late: unknown): void {
  const wrong = isJsonObject(late)
    ? checkFields(late, DELAYED_MESSAGE_SCHEMA)
    : 'each item must be an object';
  if (wrong !== undefined) throw new PlanError(`late: ${wrong}`);
}

function checkFaultFields(fault: unknown): void {
  if (!isJsonObject(fault)) throw new PlanError('a fault must be an object');
  const { kind } = fault;
  if (typeof kind !== 'string' || !Object.hasOwn(FAULT_SCHEMAS, kind))
    throw new PlanError(`unknown fault kind ${formatJsonPreview(kind)}`);
  const wrong = checkFields(fault, FAULT_SCHEMAS[kind as FaultKind]);
  if (wrong !== undefined) throw new PlanError(`${kind}: ${wrong}`);
}
