/**
 * The option `like`: scripts get the errors of a service or another server, where it would refuse what they do. What fails there on
 * some nodes only always fails here.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { ErrorReply, type Reply, Verbatim } from '../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import { problemOf } from '../../portable/explanation.ts';
import { type Doing, judge } from '../../portable/judge.ts';
import type { Target } from '../../portable/target/row.ts';
import { targetNamed, unknownTarget } from '../../portable/target/target.ts';
import { keysOf, type ScriptCall, touchedByCall, touchedByCommand } from '../../portable/touched-rule.ts';
import { withCall } from '../../script/host.ts';
import { removeMembers, type VmOptions } from '../../script/sandbox.ts';
import { callReader } from './called-text.ts';
import type { RunnerOptions } from './lua-script-runner.ts';

/** @param options those for scripts as they are. @throws RangeError for a name that is none */
export function scriptsLike(name: string, core: Core, options?: VmOptions): RunnerOptions {
  const target = targetNamed(name);
  if (target === undefined) throw new RangeError(unknownTarget(name));
  const read = callReader(core, (source, flags) => ({ source, flags }));
  let call: ScriptCall = { declared: [] };
  let sha: string | undefined;
  return {
    ...(target.name === 'upstash' && { acceptsKeyLocking: () => true }),
    onVm: (vm) => {
      removeMembers(vm, missingIn(target));
      options?.onVm?.(vm);
    },
    takeOver: (script) => {
      call = read(script)?.call ?? { declared: [] };
      sha = script.kind === 'script' ? script.name : undefined;
      const refusal = refusalOf(target, { touched: touchedByCall(call), flags: call.flags });
      return refusal && { reply: refusal };
    },
    aroundHost: (host) =>
      withCall(host, (argv, resp, known) => {
        const command = argv[0] as ByteString;
        const keys = keysOf(core.commands.find(command), argv);
        const touched = touchedByCommand(call, { argv, keys });
        const reply =
          refusalOf(target, { command, touched, flags: call.flags, sha }) ?? host.call(argv, resp, known);
        return command.toLowerCase() === 'info' ? withoutFields(reply, target.missingInfo) : reply;
      }),
  };
}

/** The reply to INFO without the fields that the target doesn't have. */
function withoutFields(reply: Reply, fields: readonly string[] = []): Reply {
  if (!(reply instanceof Verbatim) || fields.length === 0) return reply;
  return new Verbatim(bytes(reply.text.replace(new RegExp(`^(${fields.join('|')}):.*\r\n`, 'gm'), '')));
}

function refusalOf(target: Target, doing: Doing): ErrorReply | undefined {
  const { verdict, rule, reply } = judge(target, doing);
  const isRefused = verdict === 'fails' || verdict === 'some-nodes' || rule === 'no-cluster';
  if (!isRefused || rule === undefined) return undefined;
  if (reply !== undefined) return new ErrorReply(/^[A-Z]+ /.test(reply) ? reply : `ERR ${reply}`);
  return new ErrorReply(
    rule === 'command'
      ? `ERR ${target.text} does not let scripts call ${doing.command?.toUpperCase()}`
      : `ERR ${target.text} refuses this: ${problemOf(rule)}`,
  );
}

/** The members of `redis` that the target does not have. */
function missingIn({ members = [] }: Target): readonly string[] {
  return members.flatMap(([names, { verdict }]) => (verdict === 'fails' ? names.split(' ') : []));
}
