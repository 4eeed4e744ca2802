/**
 * Implements the `like` option: scripts get the errors that a managed service or another server would return. Anything
 * that fails on only some of that service's nodes always fails here.
 */
import { bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply, Verbatim } from '../../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import { describeRuleProblem } from '../../portable/explanation.ts';
import { predictResponse, type ScriptOperation } from '../../portable/predict-response.ts';
import { findTarget, unknownTargetMessage } from '../../portable/target/target.ts';
import type { Target } from '../../portable/target/target-types.ts';
import {
  keysOf,
  rulesTriggeredByCall,
  rulesTriggeredByCommand,
  type ScriptCall,
} from '../../portable/triggered-rules.ts';
import { removeRedisMembers } from '../../scripting/sandbox.ts';
import { createCallResolver } from './called-script.ts';
import type { RunnerOptions } from './lua-script-runner.ts';

/**
 * Returns runner options that enforce the script restrictions of the service or server called `name`, and gives the core that service's INFO.
 * @throws RangeError if `name` is unknown
 */
export function runnerOptionsForTarget(name: string, core: Core): RunnerOptions {
  const target = findTarget(name);
  if (target === undefined) throw new RangeError(unknownTargetMessage(name));
  core.publishedInfo = target.publishedInfo;
  const read = createCallResolver(core, (source, flags) => ({ source, flags }));
  let call: ScriptCall = { declared: [] };
  let sha: string | undefined;
  return {
    ...(target.name === 'upstash' && { acceptsKeyLocking: () => true }),
    onVmCreated: (vm) => removeRedisMembers(vm, listMissingRedisApiMembers(target)),
    onCall: (script) => {
      const { maxArguments = Number.POSITIVE_INFINITY, displayName } = target;
      if (script.scriptArgs.argv.length > maxArguments)
        return {
          reply: new ErrorReply(`ERR ${displayName} takes at most ${maxArguments} arguments in a command`),
        };
      call = read(script)?.call ?? { declared: [] };
      sha = script.kind === 'script' ? script.name : undefined;
      const refusal = checkTargetRestriction(target, {
        touched: rulesTriggeredByCall(call),
        flags: call.flags,
      });
      return refusal && { reply: refusal };
    },
    wrapCommand: (argv, run) => {
      const command = argv[0]!;
      const keys = keysOf(core.commands.find(command), argv);
      const touched = rulesTriggeredByCommand(call, { argv, keys });
      const reply = checkTargetRestriction(target, { command, touched, flags: call.flags, sha }) ?? run();
      return command.toLowerCase() === 'info' ? withoutInfoFields(reply, target.missingInfoFields) : reply;
    },
  };
}

/** The reply to INFO without the fields that the target doesn't have. */
function withoutInfoFields(reply: Reply, fields: readonly string[] = []): Reply {
  if (!(reply instanceof Verbatim) || fields.length === 0) return reply;
  return new Verbatim(bytes(reply.text.replace(new RegExp(`^(${fields.join('|')}):.*\r\n`, 'gm'), '')));
}

function checkTargetRestriction(target: Target, action: ScriptOperation): ErrorReply | undefined {
  const { verdict, rule, reply } = predictResponse(target, action);
  const isRefused = verdict === 'fails' || verdict === 'some-nodes' || rule === 'no-cluster';
  if (!isRefused || rule === undefined) return undefined;
  if (reply !== undefined) return new ErrorReply(/^[A-Z]+ /.test(reply) ? reply : `ERR ${reply}`);
  return new ErrorReply(
    rule === 'command'
      ? `ERR ${target.displayName} does not let scripts call ${action.command?.toUpperCase()}`
      : `ERR ${target.displayName} refuses this: ${describeRuleProblem(rule)}`,
  );
}

/** Returns the members of Lua's `redis` table that the target lacks. */
function listMissingRedisApiMembers({ missingRedisMembers: members = [] }: Target): readonly string[] {
  return members.flatMap(([names, { verdict }]) => (verdict === 'fails' ? names.split(' ') : []));
}
