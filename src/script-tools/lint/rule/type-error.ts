/** Reports values of the wrong type, mostly in the words that Lua itself would use at run time. */
import { createInsertFix, createReplaceFix, createWrapFix } from '../diagnostic/fix.ts';
import { errorRule, type Report } from '../diagnostic/rule.ts';
import { type Call, type Expression, type MethodCall, spanOf, startOf } from '../syntax/tree.ts';
import { typeName } from '../value/value.ts';

export const TYPE_ERROR = errorRule(
  'an operation on a value of the wrong type, such as `redis.call("GET", key) > 10`',
);

type AttemptedOperation = 'index' | 'call' | 'concatenate' | 'get length of' | 'perform arithmetic on';

/**
 * Reports an operation on a value of the wrong type. `types` contains the offending types as TYPE bits. If it is 0,
 * nothing is reported.
 */
export function checkOperandType(
  action: AttemptedOperation,
  { types, at }: { readonly types: number; readonly at: number },
  report: Report,
): void {
  if (types !== 0) report('type-error', at, `attempt to ${action} a ${typeName(types)} value`);
}

export function reportNotNumeric(text: string, at: number, report: Report): void {
  report('type-error', at, `attempt to perform arithmetic on a string value: '${text}' is not a number`);
}

export function reportRedisCallArgumentType(type: string, at: number, report: Report): void {
  report('type-error', at, `arguments of redis.call must be strings or numbers, but this is a ${type} value`);
}

export function reportFirstArgumentType(
  name: string,
  { needed, types, at }: { readonly needed: string; readonly types: number; readonly at: number },
  report: Report,
): void {
  const shown = name.slice(name.lastIndexOf('.') + 1);
  report('type-error', at, `bad argument #1 to '${shown}' (${needed} expected, got ${typeName(types)})`);
}

/** Reports `redis:call(…)`, with a colon instead of a dot. */
export function reportLibraryMethod(library: string, e: MethodCall, report: Report): void {
  report('type-error', startOf(e), `call ${library}.${e.name}(...) with a dot, not a colon`, {
    fix: createReplaceFix('Replace the colon with a dot', { start: e.at, end: e.at + 1 }, '.'),
  });
}

/** Reports `redis.log('text')`, without a level. */
export function reportMissingLogLevel({ at, args: [first] }: Call, report: Report): void {
  report(
    'type-error',
    at,
    'redis.log needs a log level as its first argument, as in redis.log(redis.LOG_NOTICE, ...)',
    {
      fix: first && createInsertFix('Add redis.LOG_NOTICE', startOf(first), 'redis.LOG_NOTICE, '),
    },
  );
}

/** Reports `for _, value in reply do`, without `ipairs`. */
export function reportMissingIterator(table: Expression, report: Report): void {
  report(
    'type-error',
    table.at,
    'attempt to call a table value; iterate over it with ipairs(...) or pairs(...)',
    {
      fix: createWrapFix('Iterate with ipairs', spanOf(table), ['ipairs(', ')']),
    },
  );
}
