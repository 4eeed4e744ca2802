/**
 * Runs the rules for the services and servers that `--target` names. Only the source is known here, so anything that depends on
 * the hash slot of a key is a warning at most.
 */
import type { Command } from '../../../embedded/core/command/command.ts';
import type { Target } from '../../../embedded/portable/target/target-types.ts';
import type { Report } from '../diagnostic/rule.ts';
import { differenceInCall, differencesInSource } from '../portable/lua-54.ts';
import { PortabilityContext, type Script } from '../portable/portability-context.ts';
import { checkKeylessCall, reportLuaDifference, ValuesInKeysCheck } from '../rule/differs-on-target.ts';
import { checkRefusedCommand, checkRefusedHeader, checkRefusedMember } from '../rule/refused-by-target.ts';
import { RefusedKeyCheck } from '../rule/refused-key.ts';
import type { Variable } from '../syntax/tree.ts';
import type { CallArgument, CallArguments } from '../value/call-argument.ts';
import type { PortabilityHooks } from '../value/frame.ts';
import type { ArgumentUsage, Value } from '../value/value.ts';

export class PortabilityCheck implements PortabilityHooks {
  readonly #context: PortabilityContext;
  readonly #keyCheck: RefusedKeyCheck;
  readonly #valuesInKeys: ValuesInKeysCheck;

  constructor(targets: readonly Target[], script: Script, report: Report) {
    this.#context = new PortabilityContext(targets, script, report);
    this.#keyCheck = new RefusedKeyCheck(this.#context);
    this.#valuesInKeys = new ValuesInKeysCheck(this.#context);
  }

  onHelperCall(parameters: readonly Variable[], values: readonly Value[]): void {
    this.#keyCheck.recordHelperCall(parameters, values);
  }

  onCommand(
    command: Command,
    request: CallArguments,
    keys: readonly CallArgument[],
    isCaught: boolean,
  ): void {
    checkRefusedCommand(command, { request, keys, isCaught }, this.#context);
    const handlesErrors = isCaught && !this.#context.guards.isCallResultReturned(request.args[0]?.at ?? 0);
    for (const key of keys) this.#keyCheck.checkKey(key, handlesErrors);
    this.#valuesInKeys.checkCommand(command, request, keys);
  }

  onBuiltinCall(name: string, at: number, values: readonly Value[]): void {
    const [value] = values;
    const difference = differenceInCall(name, at, values);
    if (difference !== undefined) reportLuaDifference(difference, this.#context);
    if (name === 'tonumber' && value !== undefined) this.#valuesInKeys.checkUsedAsNumber(value, at);
    checkRefusedMember(name, at, this.#context);
  }

  /** Runs the checks that must wait until the whole script has been analysed. */
  runDeferredChecks({
    isLibrary,
    keys,
  }: {
    readonly isLibrary: boolean;
    readonly keys: ArgumentUsage | undefined;
  }): void {
    this.#keyCheck.checkPendingKeys();
    this.#valuesInKeys.reportHashFields();
    for (const difference of differencesInSource(this.#context.script))
      reportLuaDifference(difference, this.#context);
    checkRefusedHeader(isLibrary, this.#context);
    if (!isLibrary) checkKeylessCall(keys, this.#context);
  }
}
