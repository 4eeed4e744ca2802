/** FUNCTION LIST and FUNCTION STATS, which describe the loaded libraries and the running function. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { errorReply, untilNul } from '../../../base/error-reply.ts';
import { ErrorReply, MapReply, type Reply, SetReply, Status } from '../../../base/reply.ts';
import { compileGlob } from '../../../base/structs/glob.ts';
import { isKeyword } from '../../core/command/argument.ts';
import { arg } from '../../core/command/command.ts';
import type { RunningScript } from '../../core/command/outcome.ts';
import type { FunctionInfo, LibraryInfo } from '../../core/port/function-runner.ts';
import type { Context } from '../../core/run/context.ts';
import { command } from '../../core/run/handler.ts';
import { baseSpec, functionRunnerOf } from './function-base-spec.ts';

const MISSING_LIBRARY_NAME = new ErrorReply('ERR library name argument was not given');

/** Lua is the only language for functions. FUNCTION STATS calls a language an "engine". */
const LUA_ENGINE_NAME = bytes('LUA');

export const list = command(
  {
    ...baseSpec,
    name: 'list',
    summary: 'Lists the libraries and their functions.',
    complexity: 'O(n) where n is the number of functions',
    arity: -2,
    tips: ['nondeterministic_output_order'],
    syntax: '[LIBRARYNAME library-name-pattern] [WITHCODE]',
  },
  (ctx, argv) => {
    const { pattern, withCode } = readListOptions(argv.slice(2));
    const matches = pattern === undefined ? () => true : compileGlob(pattern, { nocase: true });
    return [...functionRunnerOf(ctx).libraries()]
      .filter(({ name }) => matches(name))
      .map((library) => describeLibrary(library, withCode));
  },
);

interface ListOptions {
  pattern?: ByteString;
  withCode: boolean;
}

function readListOptions(args: readonly ByteString[]): ListOptions {
  const options: ListOptions = { withCode: false };
  for (let i = 0; i < args.length; i++) {
    const argument = arg(args, i);
    if (!options.withCode && isKeyword(argument, 'WITHCODE')) options.withCode = true;
    else if (options.pattern === undefined && isKeyword(argument, 'LIBRARYNAME')) {
      if (i === args.length - 1) throw MISSING_LIBRARY_NAME;
      options.pattern = arg(args, ++i);
    } else throw errorReply(`Unknown argument ${untilNul(argument)}`);
  }
  return options;
}

function describeLibrary(library: LibraryInfo, withCode: boolean): Reply {
  const fields: Reply[] = [bytes('library_name'), library.name, bytes('engine'), LUA_ENGINE_NAME];
  fields.push(bytes('functions'), library.functions.map(describeFunction));
  if (withCode) fields.push(bytes('library_code'), library.source);
  return new MapReply(fields);
}

function describeFunction({ name, description, flags }: FunctionInfo): Reply {
  const args = [...flags].map((flag) => new Status(bytes(flag)));
  const fields = [bytes('description'), description ?? null, bytes('flags'), new SetReply(args)];
  return new MapReply([bytes('name'), name, ...fields]);
}

function describeRunningScript({ server }: Context, { name, startedAtMs }: RunningScript): Reply {
  const { argv } = server.executor.busyScripts;
  const durationMs = Math.floor(server.world.monotonicMs() - startedAtMs);
  return new MapReply([bytes('name'), name, bytes('command'), argv, bytes('duration_ms'), durationMs]);
}

export const stats = command(
  {
    ...baseSpec,
    name: 'stats',
    summary: 'Returns the running function, and the number of libraries and functions.',
    arity: 2,
    flags: 'noscript allow_busy',
    tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
    syntax: '',
  },
  (ctx) => {
    const { script, busyReply } = ctx.server.executor.busyScripts;
    if (script?.kind === 'script') throw busyReply;
    const libraries = [...functionRunnerOf(ctx).libraries()];
    const functions = libraries.reduce((sum, library) => sum + library.functions.length, 0);
    const counts = [bytes('libraries_count'), libraries.length, bytes('functions_count'), functions];
    const engines = new MapReply([LUA_ENGINE_NAME, new MapReply(counts)]);
    return new MapReply([
      bytes('running_script'),
      script === undefined ? null : describeRunningScript(ctx, script),
      bytes('engines'),
      engines,
    ]);
  },
);
