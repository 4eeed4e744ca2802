/**
 * Sends a batch of requests to one server as one script call, and parses the reply to each.
 *
 * A server that has restarted may have forgotten a lock, so its grants must not count until check.lua has looked at it, and
 * started a grace period if necessary. The result of a script with `needsCheck` is therefore only used if the script has found
 * the data unchanged since a check, and this client has checked the server on its current connection. Otherwise the result
 * is discarded, and the call is repeated after a check.
 *
 * A master can also be demoted while its clients stay connected, and then accepts writes if it has `replica-read-only no`. So a
 * script checks the server's role, unless one has just done that.
 */

import { isError } from '../../../base/error.ts';
import { realQueueMicrotask } from '../../../base/event-loop.ts';
import { redactArguments } from '../../../base/input/credentials.ts';
import { isReadOnlyError } from '../../../client/classify-error.ts';
import type { InternalInstance } from '../../../client/internal-instance.ts';
import type { RestartCheck } from '../core/restart-check.ts';
import { parseReplies, type ScriptReply } from '../message/answer.ts';
import { type CallResult, evalScript } from '../message/call.ts';
import { buildCallArguments, type CallArguments, type CallHead, type HeadLookup } from '../message/head.ts';
import type { ReplyTags } from '../message/reply-tag.ts';
import type { Request } from '../message/request.ts';
import { PEEK } from '../script/peek.ts';
import type { ScriptName, Scripts } from '../script/scripts.ts';
import { nameMissingPermission } from './permission.ts';
import type { RecordKeys } from './record-keys.ts';
import type { RequestMerger } from './request-merger.ts';
import type { ServerHealth } from './server-health.ts';

/** One repeat isn't always enough, because the server may restart again in between. */
const MAX_REPEATS = 3;
/** Asking for the role in every call would cost the server a tenth more. */
const MAX_ROLE_AGE_MS = 1_000;

/** A batch of requests for one script, until it is answered. */
export interface BatchCall {
  readonly batch: readonly { readonly request: Request }[];
  /** When its first request was made, on the monotonic clock. */
  readonly requestedAtMs: number;
  /** Whether the sender is still on the stack, so that an immediate result has to be deferred. */
  isInsideSendCall: boolean;
  /** The record that the call has last named. */
  record: string;
  /** How many of its results have been discarded. The script may have stored locks all the same. */
  discardedCount: number;
}

export interface CallerCollaborators<Call> {
  readonly instance: InternalInstance;
  readonly restartCheck: RestartCheck;
  readonly records: RecordKeys;
  readonly health: ServerHealth;
  readonly scripts: Scripts;
  readonly heads: HeadLookup;
  readonly tags: ReplyTags;
  readonly merger: RequestMerger;
  readonly prefix: string;
  readonly signal: AbortSignal;
  /** Called once for each call. If it has failed, each reply is that error. */
  readonly onReplies: (call: Call, replies: readonly ScriptReply[], error: Error | undefined) => void;
}

export class ScriptCaller<Call extends BatchCall> {
  /** Whether the instance replies asynchronously, as remote servers do. */
  repliesAsynchronously = false;
  readonly #with: CallerCollaborators<Call>;
  #lastTag = 0;
  /** When the last call was made that has shown the server to be a master. */
  #masterSeenAtMs = Number.NEGATIVE_INFINITY;

  constructor(collaborators: CallerCollaborators<Call>) {
    this.#with = collaborators;
  }

  send(call: Call): void {
    const { instance, restartCheck, records, health, heads, merger, scripts, signal } = this.#with;
    const { request } = call.batch[0]!;
    const definition = request.script;
    const checksRole = definition.head === 'record' && this.#isRoleDue(call);
    const head = heads(definition, checksRole ? `master ${restartCheck.detection}` : restartCheck.detection);
    call.record = records.firstKeyOf(request);
    if (definition.needsCheck === true) {
      // The first check of a record is sent right ahead of the call, so that it costs no round trip.
      restartCheck.beforeCall(call.record, definition === PEEK);
      if (records.isSharded) health.onSlotCall(call.record);
    }
    const merged = call.batch.length === 1 ? request : merger.merge(call.batch);
    const { keys, args, tag } = this.#encode(merged, head, call.record);
    this.#lastTag = tag;
    const script = scripts[definition.name as ScriptName];
    const { onDiskWithinMs } = head;
    const receive = (result: CallResult): void => {
      if (checksRole && !isError(result)) this.#masterSeenAtMs = call.requestedAtMs;
      if (call.isInsideSendCall) realQueueMicrotask(() => receive(result));
      else this.#onResult(call, result);
    };
    // The result is an error unless it repeats the call's tag, so the reply to another command can't pass for a grant.
    const isAsynchronous = evalScript(instance, { script, keys, args, tag, signal, onDiskWithinMs }, receive);
    if (onDiskWithinMs === undefined) this.repliesAsynchronously = isAsynchronous;
    call.isInsideSendCall = false;
  }

  /** A cluster's replicas redirect every script. */
  #isRoleDue({ requestedAtMs }: Call): boolean {
    const { instance, restartCheck } = this.#with;
    return (
      requestedAtMs - this.#masterSeenAtMs >= MAX_ROLE_AGE_MS && restartCheck.hasInfo && !instance.isCluster
    );
  }

  /**
   * The arrays are cached on the request and shared by all instances, unless the first key depends on the hash slot. No
   * instance gets a tag twice, or a repeated request could take the reply to its earlier call.
   */
  #encode(request: Request, head: CallHead, record: string): CallArguments {
    const { tags, records } = this.#with;
    if (records.isSharded) return buildCallArguments(request, head, record, tags.next());
    const cached = request.cachedUnbatchedCall;
    if (cached?.head === head && cached.tag > this.#lastTag) return cached;
    return (request.cachedUnbatchedCall = buildCallArguments(request, head, record, tags.next()));
  }

  #onResult(call: Call, result: CallResult): void {
    if (isError(result)) {
      this.#fail(call, result);
      return;
    }
    const { restartCheck, records, health, onReplies } = this.#with;
    if (records.isSharded) health.onSlotReply(call.record);
    const needsCheck = call.batch[0]!.request.script.needsCheck === true;
    if (!needsCheck || (result !== 'unchecked' && restartCheck.hasChecked(call.record)))
      onReplies(call, parseReplies(call.batch, result), undefined);
    else if (call.discardedCount++ < MAX_REPEATS) void this.#repeatAfterCheck(call);
    else this.#fail(call, new Error("the server's identity changes with every request"));
  }

  async #repeatAfterCheck(call: Call): Promise<void> {
    const error = await this.#with.restartCheck.check(call.record);
    if (error === undefined) this.send(call);
    else this.#fail(call, error);
  }

  #fail(call: Call, error: Error): void {
    const { scripts, prefix, onReplies } = this.#with;
    if (isReadOnlyError(error)) this.#masterSeenAtMs = Number.NEGATIVE_INFINITY;
    redactArguments(error);
    nameMissingPermission(error, Object.values(scripts), prefix);
    onReplies(call, parseReplies(call.batch, error), error);
  }
}
