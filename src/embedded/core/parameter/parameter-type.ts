/** Rules for parsing and validating each type of configuration value, with the same error messages as Redis. */

import { parseMemory } from './memory-size.ts';
import { NO_OUTPUT_LIMITS, parseOutputLimits } from './output-limit.ts';
import { parseSavePoints } from './save-point.ts';

export type ParameterValue = string | number | boolean;

export type ValueRule =
  | { readonly kind: 'integer' | 'memory' | 'octal'; readonly min: number; readonly max: string }
  /** `newer` lists what the default engine accepts in addition to Redis 7.0, but doesn't mention in its errors. */
  | {
      readonly kind: 'enum' | 'shutdown';
      readonly choices: readonly string[];
      readonly newer?: readonly string[];
    }
  | { readonly kind: 'events'; readonly letters: string; readonly newer?: string }
  | { readonly kind: 'file name'; readonly parameterName: string }
  | {
      readonly kind:
        | 'boolean'
        | 'text'
        | 'addresses'
        | 'host name'
        | 'save'
        | 'memory or percent'
        | 'percentiles'
        | 'output limits';
    };

/** A parsed value, or the reason why parsing failed. */
export type ParseResult = { readonly value: ParameterValue } | { readonly problem: string };

const LONG_MAX = '9223372036854775807';
export const INT_MAX = '2147483647';

const MAX_ADDRESSES = 16;

export const BOOLEAN_RULE: ValueRule = { kind: 'boolean' };
export const TEXT_RULE: ValueRule = { kind: 'text' };
export const integerRule = (min = 0, max = LONG_MAX): ValueRule => ({ kind: 'integer', min, max });
export const memoryRule = (min = 0, max = LONG_MAX): ValueRule => ({ kind: 'memory', min, max });
export const fileNameRule = (parameterName: string): ValueRule => ({ kind: 'file name', parameterName });
export const enumRule = (...choices: readonly string[]): ValueRule => ({ kind: 'enum', choices });

export function parseValue(rule: ValueRule, text: string): ParseResult {
  switch (rule.kind) {
    case 'text':
      return { value: text };
    case 'addresses':
      return text.split(' ').length > MAX_ADDRESSES
        ? { problem: 'Too many bind addresses specified.' }
        : { value: text };
    case 'file name':
      return parseFileName(rule.parameterName, text);
    case 'host name':
      return parseHostName(text);
    case 'boolean':
      return parseBoolean(text);
    case 'integer':
      return checkNumberInRange(
        rule,
        /^(0|-?[1-9]\d{0,18})$/.test(text) ? Number(text) : undefined,
        "argument couldn't be parsed into an integer",
      );
    case 'octal':
      // The octal digits are stored as if they were decimal: the string `'700'` becomes the number 700.
      return checkNumberInRange(
        rule,
        /^[0-7]{1,5}$/.test(text) ? Number(text) : undefined,
        "argument couldn't be parsed as an octal number",
      );
    case 'memory':
      return checkNumberInRange(
        rule,
        rule.min < 0 && /^-\d+$/.test(text) ? Number(text) : parseMemory(text),
        'argument must be a memory value',
      );
    case 'memory or percent':
      return parseSizeOrPercent(text);
    case 'enum':
      return rule.newer?.includes(text.toLowerCase())
        ? { value: text.toLowerCase() }
        : parseEnum(rule.choices, text);
    case 'save':
      return parseSavePoints(text) === undefined ? { problem: 'Invalid save parameters' } : { value: text };
    case 'shutdown':
      return parseShutdownFlags(rule.choices, text);
    case 'percentiles':
      return parsePercentiles(text);
    case 'output limits': {
      const limits = parseOutputLimits(text, NO_OUTPUT_LIMITS);
      return 'problem' in limits ? limits : { value: text };
    }
    case 'events':
      return [...text].every((letter) => (rule.newer ?? rule.letters).includes(letter))
        ? { value: text }
        : { problem: `Invalid event class character. Use '${rule.letters}'.` };
  }
}

function parseFileName(parameter: string, text: string): ParseResult {
  if (text === '') return { problem: `${parameter} can't be empty` };
  const [noun] = /(file|dir)name$/.exec(parameter) ?? [];
  return /[/\\]|^\.\.?$/.test(text)
    ? { problem: `${parameter} can't be a path, just a ${noun}` }
    : { value: text };
}

const MAX_HOST_NAME_LENGTH = 256;

function parseHostName(text: string): ParseResult {
  if (text.length >= MAX_HOST_NAME_LENGTH)
    return { problem: `Hostnames must be less than ${MAX_HOST_NAME_LENGTH} characters` };
  return /^[\dA-Za-z.-]*$/.test(text)
    ? { value: text }
    : { problem: 'Hostnames may only contain alphanumeric characters, hyphens or dots' };
}

function parseBoolean(text: string): ParseResult {
  if (/^yes$/i.test(text)) return { value: true };
  if (/^no$/i.test(text)) return { value: false };
  return { problem: "argument must be 'yes' or 'no'" };
}

function checkNumberInRange(
  { min, max }: { readonly min: number; readonly max: string },
  value: number | undefined,
  problem: string,
): ParseResult {
  if (value === undefined) return { problem };
  if (value < min || value > Number(max))
    return { problem: `argument must be between ${min} and ${max} inclusive` };
  return { value };
}

function parseSizeOrPercent(text: string): ParseResult {
  const percent = /^(\d+)%$/.exec(text)?.[1];
  if (percent !== undefined)
    return Number(percent) <= 100
      ? { value: text }
      : { problem: 'percentage argument must be less or equal to 100' };
  const value = parseMemory(text);
  return value === undefined ? { problem: 'argument must be a memory or percent value' } : { value };
}

function parsePercentiles(text: string): ParseResult {
  const values = text
    .split(' ')
    .filter((arg) => arg !== '')
    .map(Number);
  if (values.some(Number.isNaN)) return { problem: 'Invalid latency-tracking-info-percentiles parameters' };
  if (values.some((value) => value < 0 || value > 100))
    return { problem: 'latency-tracking-info-percentiles parameters should sit between [0.0,100.0]' };
  return { value: values.map((value) => String(Number(value.toFixed(6)))).join(' ') };
}

/**
 * The rule for `shutdown-on-sigint` and `shutdown-on-sigterm`, whose value is `default` or a list of flags. CONFIG GET
 * lists the flags in the order of `choices`.
 */
export function shutdownFlagsRule(...further: readonly string[]): ValueRule {
  return { kind: 'shutdown', choices: ['default', 'save', 'nosave', 'now', 'force', ...further] };
}

function parseShutdownFlags(known: readonly string[], text: string): ParseResult {
  const given = text.toLowerCase().split(' ');
  for (const arg of given) {
    const parsed = parseEnum(known, arg);
    if ('problem' in parsed) return parsed;
  }
  const args = known.filter((word) => word !== 'default' && given.includes(word));
  if (args.includes('save') && args.includes('nosave'))
    return { problem: "shutdown options SAVE and NOSAVE can't be used simultaneously" };
  return { value: args.join(' ') || 'default' };
}

function parseEnum(args: readonly string[], text: string): ParseResult {
  const arg = args.find((each) => each.toLowerCase() === text.toLowerCase());
  return arg === undefined
    ? { problem: `argument(s) must be one of the following: ${args.join(', ')}` }
    : { value: arg };
}
