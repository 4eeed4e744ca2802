/** Generates mostly valid requests for any command from its syntax in the command table. */
import * as fc from 'fast-check';
import type { Command } from '../../../src/embedded/core/command/command.ts';
import { type Argument, parseSyntax } from '../../../src/embedded/core/command/syntax.ts';
import { type Arguments, lit, opt, pick, seq, some } from './combinators.ts';

/** Sample values for arguments, by name or type. */
export type Vocabulary = Readonly<Record<string, readonly string[]>>;

const USUAL: Vocabulary = {
  integer: ['1', '2', '0'],
  double: ['1', '2.5'],
  positive: ['100', '5000'],
  'unix-time': ['4102444800000'],
  pattern: ['*'],
  string: ['a', '-', '+'],
};

export function requestsOf(command: Command, vocabulary: Vocabulary): Arguments {
  const words = { ...USUAL, ...vocabulary };
  return seq(...command.fullName.toUpperCase().split('|'), argumentsOf(parseSyntax(command), words));
}

function argumentsOf(args: readonly Argument[], vocabulary: Vocabulary): Arguments {
  const parts: Arguments[] = [];
  for (let i = 0; i < args.length; i++) {
    const each = args[i]!;
    const next = args[i + 1];
    const isCount = /^num(keys|fields|ids)$/.test(each.name) && next?.flags?.includes('multiple');
    if (isCount) {
      parts.push(counted({ ...next, flags: [] } as Argument, vocabulary));
      i++;
    } else parts.push(wordsOfOne(each, vocabulary));
  }
  return seq(...parts);
}

function counted(item: Argument, vocabulary: Vocabulary): Arguments {
  return fc
    .array(wordsOfOne(item, vocabulary), { minLength: 1, maxLength: 3 })
    .map((items) => [String(items.length), ...items.flat()]);
}

function wordsOfOne({ flags = [], token, ...argument }: Argument, vocabulary: Vocabulary): Arguments {
  const value = valueArguments(argument, vocabulary);
  const ahead = token === undefined ? lit() : lit(token);
  let words = seq(ahead, value);
  if (flags.includes('multiple_token')) words = some(words, 1, 2);
  else if (flags.includes('multiple')) words = seq(ahead, some(value, 1, 3));
  return flags.includes('optional') ? opt(words) : words;
}

function valueArguments({ name, type, taken, parts }: Argument, vocabulary: Vocabulary): Arguments {
  if (type === 'pure-token') return lit();
  if (parts === undefined)
    return fc
      .constantFrom(...(vocabulary[name] ?? vocabulary[taken ?? ''] ?? vocabulary[type] ?? ['a']))
      .map((word) => [word]);
  return type === 'oneof'
    ? pick(...parts.map((part) => wordsOfOne(part, vocabulary)))
    : argumentsOf(parts, vocabulary);
}
