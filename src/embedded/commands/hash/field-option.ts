/**
 * Parses the options of HGETEX and HSETEX. Redis 8.0 expects them before the fields, later versions also accept them
 * after the fields, and Valkey has its own rules.
 */
import type { ByteString } from '../../../base/bytes.ts';
import { SYNTAX_ERROR, wrongArity } from '../../../base/error-reply.ts';
import { parseInt64 } from '../../../base/number/number.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { int64Arg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg } from '../../core/command/command.ts';
import { EX, EXAT, type ExpireTimeFormat, PX, PXAT } from '../../core/command/expire-time.ts';
import type { Context } from '../../core/run/context.ts';
import { fieldExpireTimeArg, fieldsArg, findFieldsKeyword, VALKEY_BAD_FIELD_COUNT } from './field-list.ts';

const TIME_FORMS: ReadonlyMap<string, ExpireTimeFormat> = new Map([
  ['EX', EX],
  ['PX', PX],
  ['EXAT', EXAT],
  ['PXAT', PXAT],
]);

export interface Options {
  /** The fields' expire time, as Unix time in ms. */
  atMs?: number;
  /** The TTL option that takes no time argument, if it was given: KEEPTTL or PERSIST. */
  ttlFlag?: string;
  /** The condition on the fields, FNX or FXX, if one was given. */
  fieldCondition?: string;
  /** NX or XX, which apply to the key rather than the fields. */
  keyCondition?: string;
  /** The arguments after `numfields`: fields, or field-value pairs. */
  fieldArgs: readonly ByteString[];
}

/** Describes the options that a command accepts besides EX, PX, EXAT and PXAT. */
export interface Grammar {
  readonly name: 'hgetex' | 'hsetex';
  readonly ttlFlag: 'KEEPTTL' | 'PERSIST';
  /**
   * The number of arguments per field: 1 for a name, or 2 for a name and a value. With 2, the command also accepts FNX
   * and FXX.
   */
  readonly argsPerField: 1 | 2;
}

/** @throws ErrorReply for invalid or conflicting options */
export function readOptions(ctx: Context, argv: Argv<-5>, grammar: Grammar): Options {
  const { treatsFieldsAsValkey, readsFieldOptionsAnywhere } = ctx.compat;
  if (treatsFieldsAsValkey) return readAsValkey(ctx, argv, grammar);
  return grammar.name === 'hsetex' || readsFieldOptionsAnywhere
    ? readOptionsInAnyOrder(ctx, argv, grammar)
    : readFixedPositions(ctx, argv, grammar);
}

/** Parses HGETEX like Redis 8.0: at most one option, followed by the fields. */
function readFixedPositions(ctx: Context, argv: Argv<-5>, { name, ttlFlag }: Grammar): Options {
  const argument = argv[2].toUpperCase();
  const form = TIME_FORMS.get(argument);
  if (form === undefined)
    return argument === ttlFlag
      ? { ttlFlag, fieldArgs: fieldsArg(ctx, argv, 3) }
      : { fieldArgs: fieldsArg(ctx, argv, 2) };
  const atMs = fieldExpireTimeArg(ctx, argv[3], form, name);
  if (argv.length === 5 && isKeyword(argv[4], 'FIELDS')) throw wrongArity(name);
  return { atMs, fieldArgs: fieldsArg(ctx, argv, 4) };
}

function readOptionsInAnyOrder(ctx: Context, argv: Argv<-5>, grammar: Grammar): Options {
  const options: Options = { fieldArgs: [] };
  for (let i = 2; i < argv.length; i++) {
    const given = arg(argv, i);
    const argument = given.toUpperCase();
    const form = TIME_FORMS.get(argument);
    if (argument === 'FIELDS') i += readFields(ctx, argv, i, options, grammar);
    else if (grammar.argsPerField === 2 && (argument === 'FNX' || argument === 'FXX')) {
      if (options.fieldCondition !== undefined)
        throw new ErrorReply('ERR Only one of FXX or FNX arguments can be specified');
      options.fieldCondition = argument;
    } else if (form !== undefined || argument === grammar.ttlFlag) {
      if (options.atMs !== undefined || options.ttlFlag !== undefined)
        throw new ErrorReply(
          `ERR Only one of EX, PX, EXAT, PXAT or ${grammar.ttlFlag} arguments can be specified`,
        );
      if (form === undefined) options.ttlFlag = argument;
      else {
        if (i + 1 === argv.length) throw new ErrorReply('ERR missing expire time');
        options.atMs = fieldExpireTimeArg(ctx, arg(argv, ++i), form, grammar.name);
      }
    } else throw new ErrorReply(`ERR unknown argument: ${given}`);
  }
  if (options.fieldArgs.length === 0) throw new ErrorReply('ERR missing FIELDS argument');
  return options;
}

/**
 * Parses the fields after the FIELDS keyword at index `at`. Returns the number of arguments consumed, including the
 * count.
 */
function readFields(
  { compat }: Context,
  argv: Argv<-5>,
  at: number,
  options: Options,
  { name, argsPerField }: Grammar,
): number {
  if (options.fieldArgs.length > 0) throw new ErrorReply('ERR FIELDS keyword specified multiple times');
  if (at + 1 === argv.length) throw wrongArity(name);
  const count = parseInt64(arg(argv, at + 1));
  if (count === undefined || count < 1 || count >= 2 ** 31)
    throw new ErrorReply('ERR invalid number of fields');
  const length = Number(count) * argsPerField;
  const end = at + 2 + length;
  if (!compat.readsFieldOptionsAnywhere && end !== argv.length) throw wrongArity(name);
  if (end > argv.length) throw new ErrorReply('ERR wrong number of arguments');
  options.fieldArgs = argv.slice(at + 2, end);
  return 1 + length;
}

/** Groups of mutually exclusive options. Repeating the same option is allowed. */
const EXCLUSIVE_OPTIONS: Readonly<Record<Grammar['name'], readonly (readonly string[])[]>> = {
  hgetex: [[...TIME_FORMS.keys(), 'PERSIST']],
  hsetex: [
    [...TIME_FORMS.keys(), 'KEEPTTL'],
    ['FNX', 'FXX'],
    ['NX', 'XX'],
  ],
};

function readAsValkey(ctx: Context, argv: Argv<-5>, { name, argsPerField }: Grammar): Options {
  const at = findFieldsKeyword(argv, 2);
  const choices = EXCLUSIVE_OPTIONS[name];
  const chosen: (string | undefined)[] = choices.map(() => undefined);
  let time: ByteString | undefined;
  for (let i = 2; i < at; i++) {
    const argument = arg(argv, i).toUpperCase();
    const choice = choices.findIndex((args) => args.includes(argument));
    if (choice < 0 || (chosen[choice] ?? argument) !== argument) throw SYNTAX_ERROR;
    chosen[choice] = argument;
    if (!TIME_FORMS.has(argument)) continue;
    if (++i === at) throw SYNTAX_ERROR;
    time = arg(argv, i);
  }
  const count = int64Arg(arg(argv, at + 1));
  const fieldArgs = argv.slice(at + 2);
  if (count < 1 || fieldArgs.length !== Number(count) * argsPerField) throw VALKEY_BAD_FIELD_COUNT;
  const [lifetime, fieldCondition, keyCondition] = chosen;
  const form = TIME_FORMS.get(lifetime ?? '');
  return {
    fieldArgs,
    ...(fieldCondition !== undefined && { fieldCondition }),
    ...(keyCondition !== undefined && { keyCondition }),
    ...(form === undefined
      ? lifetime !== undefined && { ttlFlag: lifetime }
      : { atMs: fieldExpireTimeArg(ctx, time as ByteString, form, name) }),
  };
}
