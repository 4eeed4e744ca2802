/** `tidelock explain`: prints the code behind each script that a log mentions. */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type ByteString, bytes, fromText, LINE_BREAK, toText } from '../../base/bytes.ts';
import { splitGuardOperands } from '../../base/fence/fenced-script.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { hasUnreadablePnpPackages } from '../../script-tools/project/origin/plug-n-play.ts';
import { savedScriptPath, saveScripts } from '../../script-tools/project/origin/saved-scripts.ts';
import type { LocatedScript } from '../../script-tools/project/origin/script-locator.ts';
import { reportFatalError } from '../terminal/output.ts';
import { describeDebugCommand } from './debug-command.ts';
import { keepClosestFiles, ratePath } from './match-path.ts';
import { findMeaning, mayRaise } from './meaning.ts';
import { type CountedMention, type LoggedScript, MAX_MENTIONS, type Mention } from './mention.ts';
import { LogParser } from './parse-log.ts';
import { describeMissingLog, findLogs, readLogs } from './read-logs.ts';
import { type Candidate, type LineChecks, ScriptSearch } from './script-search.ts';
import { explainSlowCall } from './slow-call.ts';

/** A script that a mention may refer to, and the line to show. */
interface Match extends Candidate {
  readonly script: LocatedScript;
  readonly line: number;
  /** Whether `line` is the one that failed or is slow, rather than just the start of the script. */
  readonly isLineMatched: boolean;
}

const EXIT_NOT_IDENTIFIED = 1;
const EXIT_BAD_INPUT = 2;
const CONTEXT_LINES = 3;
const MAX_LISTED_MATCHES = 8;
const MAX_SHA1_LIST_LENGTH = 2 ** 20;
const MAX_CODE_LENGTH = 160;
const WRAPPED_LINE_PATTERN = /\S.{0,100}(?= |$)/g;

export async function explain(args: readonly string[], { root }: { readonly root: string }): Promise<void> {
  const search = new ScriptSearch(root);
  let mentions: readonly CountedMention[];
  try {
    if (!existsSync(root)) throw new Error(`the --root directory ${root} does not exist`);
    mentions = await readMentions(args, search);
  } catch (error) {
    reportFatalError(error);
    process.exitCode = EXIT_BAD_INPUT;
    return;
  }
  search.includeJoinedScripts(mentions);
  const results = mentions.map((mention) => ({ mention, matches: findMatches(mention, search) }));
  const sections = results.map(({ mention, matches }) => [
    ...formatResult(mention, matches, root),
    ...(matches.length === 0 ? describeIncompleteLibraries(mention, search, root) : []),
  ]);
  if (results.some(({ matches }) => matches.length === 0))
    sections.push([
      'Looked in:',
      ...search.describePlaces().map((place) => `  - ${place}`),
      hasUnreadablePnpPackages(resolve(root))
        ? "Your packages were not searched, because Yarn's Plug'n'Play keeps them in archives. To search them, run: yarn tidelock explain"
        : 'Any edit changes the SHA1, so check out the commit that is deployed, and install its dependencies.',
      'If your code assembles the script at run time, record it first: npx tidelock fuzz -- npm test',
    ]);
  // A log may contain anything, so keep its control characters away from the terminal.
  console.log(
    sections
      .map((lines) => lines.join('\n'))
      .join('\n\n')
      .replace(/(?![\n\t])\p{Cc}/gu, '?'),
  );
  if (results.some(({ mention, matches }) => matches.length !== 1 || isGuess(mention, matches[0]!)))
    process.exitCode = EXIT_NOT_IDENTIFIED;
}

async function readMentions(
  args: readonly string[],
  search: ScriptSearch,
): Promise<readonly CountedMention[]> {
  const text = args.join(' ');
  if (text === '' && process.stdin.isTTY)
    throw new Error('nothing to explain: pass an error message or a SHA1, or pipe in a log');
  const logs = findLogs(args);
  const isFile = logs !== undefined;
  const parser = new LogParser(
    (sha1) => search.hasScript(sha1),
    (file, line) => search.findByFile(file, line).length > 0,
  );
  let head = '';
  for await (const chunk of isFile ? readLogs(logs) : [fromText(text)]) {
    parser.write(chunk);
    if (head.length < MAX_SHA1_LIST_LENGTH) head += chunk;
  }
  const { mentions, droppedCount } = parser.end();
  if (droppedCount > 0) {
    console.error(
      `Only the first ${MAX_MENTIONS} different scripts and errors are explained. ${droppedCount} more entries were left out.`,
    );
    process.exitCode = EXIT_NOT_IDENTIFIED;
  }
  if (mentions.length > 0) return mentions;
  // In a log, 40 hexadecimal digits are more often a Git commit, so they only count on a line of their own.
  const sha1s = (
    head.match(isFile ? /^[ \t]*(?:f_)?[\da-f]{40}(?=[ \t]*$)/gim : /(?<![\da-f])[\da-f]{40}\b/gi) ?? []
  ).map((match) => match.slice(-40));
  if (sha1s.length > 0) return [...new Set(sha1s)].map((sha1) => ({ sha1: sha1.toLowerCase(), count: 1 }));
  throw new Error(
    (isFile ? undefined : describeMissingLog(args)) ??
      'the input mentions no script: expected an error with "user_script" or a line of one of your scripts, an EVAL, EVALSHA or FCALL command, a SHA1, or the name of a log file',
  );
}

const isAnonymous = ({ sha1, functionName, prefix }: LoggedScript): boolean =>
  (sha1 ?? functionName ?? prefix) === undefined;

/** A file and line identify a script, unless the log's SHA1 shows that the server ran another version of it. */
const isGuess = (mention: Mention, { isFoundByFile, isLineMatched }: Match): boolean =>
  isFoundByFile ? mention.sha1 !== undefined || !isLineMatched : isAnonymous(mention);

const isFoundBySha1 = ({ sha1 }: LoggedScript, { isFoundByFile }: Candidate): boolean =>
  sha1 !== undefined && !isFoundByFile;

const linesOf = (source: ByteString): readonly string[] => toText(source).split(LINE_BREAK);

/** Returns the places that a mention may refer to, each once. */
function findMatches(mention: Mention, search: ScriptSearch): readonly Match[] {
  const all = search.find(mention, createLineChecks(mention)).map((candidate) => {
    const script = search.locate(candidate);
    const line = findFailedLine(mention, script, isFoundBySha1(mention, candidate));
    return {
      ...candidate,
      script,
      line: line ?? findFirstLine(mention, script),
      isLineMatched: line !== undefined,
    };
  });
  const matched = all.filter(({ isLineMatched }) => isLineMatched);
  const matches = matched.length > 0 ? matched : all;
  const ids = matches.map(
    ({ script, line }) => `${linesOf(script.source)[line - 1]} ${Object.values(script.originOf(line))}`,
  );
  return matches.filter((_, i) => ids.indexOf(ids[i]!) === i);
}

function createLineChecks(mention: Mention): LineChecks {
  const { file, message = '' } = mention;
  // A typed function reports a line of its file, which says nothing about the script's own lines.
  const line = file === undefined ? mention.line : undefined;
  const raises = (source: ByteString): boolean => mayRaise(linesOf(source)[(line ?? 0) - 1] ?? '', message);
  if (isAnonymous(mention)) return { isPossible: raises, isLikely: () => true };
  return {
    // A library that doesn't have the line is another version than the one that failed.
    isPossible: (source) => line === undefined || line <= linesOf(source).length,
    isLikely: (source) => line === undefined || raises(source),
  };
}

/** Returns the script's line that the log names, or undefined if none matches. */
function findFailedLine(
  { line, file, mayBeOneLineLate, message = '' }: Mention,
  script: LocatedScript,
  isSameText: boolean,
): number | undefined {
  if (line === undefined) return undefined;
  const lines = linesOf(script.source);
  const fits = (number: number) => mayRaise(lines[number - 1] ?? '', message);
  if (file === undefined) {
    const failed = mayBeOneLineLate && !fits(line) && fits(line - 1) ? line - 1 : line;
    return lines[failed - 1] === undefined ? undefined : failed;
  }
  const origins = lines.map((_, i) => ({ ...script.originOf(i + 1), scriptLine: i + 1 }));
  const closest = keepClosestFiles(
    file,
    origins.filter((origin) => origin.line === line),
  );
  // A file in another directory may only share the name, so its line must fit the error, or its SHA1 must match.
  return (
    closest.find(({ scriptLine }) => fits(scriptLine)) ??
    closest.find((each) => ratePath(file, each.file) === Infinity || (isSameText && each.scriptLine === line))
  )?.scriptLine;
}

/** Returns the line that registers the function, or else the main file's first line of code. */
function findFirstLine({ functionName }: LoggedScript, script: LocatedScript): number {
  const name = functionName && (stripVersionSuffix(functionName) ?? functionName);
  const main = script.origins.at(-1)?.file;
  const index = linesOf(script.source).findIndex((code, i) =>
    name === undefined
      ? script.originOf(i + 1).file === main && code.trim() !== ''
      : i > 0 && code.includes(name),
  );
  return Math.max(index, 0) + 1;
}

function formatResult(mention: CountedMention, matches: readonly Match[], root: string): readonly string[] {
  const { sha1, functionName, prefix, message = '', count } = mention;
  const [match] = matches;
  const name =
    sha1 !== undefined
      ? `script ${sha1}`
      : functionName !== undefined
        ? `function ${functionName}`
        : undefined;
  const subject =
    name ??
    (prefix === undefined
      ? 'the script'
      : `the script that starts with ${JSON.stringify(toText(bytes(prefix)).slice(0, 60))}`);
  const details = [
    name,
    match?.owner,
    match?.isFenced ? 'behind a fence' : undefined,
    count > 1 ? `${count} times` : undefined,
  ].filter((each) => each !== undefined);
  const meaning = findMeaning(message);
  const advice =
    meaning === undefined ? [] : (meaning.match(WRAPPED_LINE_PATTERN) ?? []).map((each) => `  ${each}`);
  const error = toText(bytes(message));
  if (match === undefined)
    return [`Could not find ${subject}${error === '' ? '' : `, which failed with: ${error}`}`, ...advice];
  saveScripts(
    matches
      .slice(0, MAX_LISTED_MATCHES)
      .filter(needsSavedCopy)
      .map(({ source }) => source),
    root,
    console.error,
  );
  if (matches.length > 1)
    return [
      `${error === '' ? 'Several scripts match' : error}${count > 1 ? ` (${count} times)` : ''}`,
      `  ${sha1 === undefined ? 'The log has no SHA1' : 'No script has the logged SHA1'}, and ${matches.length} scripts fit what it says:`,
      ...matches
        .slice(0, MAX_LISTED_MATCHES)
        .map((each) =>
          mention.line !== undefined && !each.isLineMatched
            ? `    ${formatFile(each, root)}  (no line matches the error)`
            : `    ${formatPlace(each, root)}  ${shorten(linesOf(each.source)[each.line - 1]?.trim() ?? '')}`,
        ),
      ...(matches.length > MAX_LISTED_MATCHES ? [`    and ${matches.length - MAX_LISTED_MATCHES} more`] : []),
      ...advice,
    ];
  return formatMatch(mention, match, { root, details, advice });
}

function describeIncompleteLibraries(
  { functionName }: LoggedScript,
  search: ScriptSearch,
  root: string,
): readonly string[] {
  if (functionName === undefined) return [];
  return search
    .findIncompleteLibraries(functionName)
    .map(
      ({ file, line }) =>
        `  It may be in the library at ${toDisplayPath(root, file)}:${line}, whose code is only complete at run time.`,
    );
}

function formatMatch(
  mention: CountedMention,
  match: Match,
  {
    root,
    details,
    advice,
  }: { readonly root: string; readonly details: readonly string[]; readonly advice: readonly string[] },
): readonly string[] {
  const { functionName, message = '', durationMs, count } = mention;
  const slow = durationMs === undefined ? undefined : explainSlowCall(match.source, functionName, root);
  const took = `took ${count > 1 ? 'up to ' : ''}${durationMs?.toLocaleString('en')} ms`;
  const isLineUnknown = !match.isLineMatched && (message !== '' || mention.line !== undefined);
  const path = toDisplayPath(root, match.target ?? savedScriptPath(match.source));
  const marked = slow?.line === undefined ? match : { ...match, line: slow.line, isLineMatched: true };
  const place = isLineUnknown ? formatFile(match, root) : formatPlace(marked, root);
  return [
    `${place}  ${slow ? took : toText(bytes(message))}`.trimEnd(),
    ...(details.length > 0 ? [`  ${details.join(', ')}`] : []),
    ...(isFoundBySha1(mention, match) ? [] : [`  ${describeDoubt(mention, match)}`]),
    ...(assumesCopy(mention, match)
      ? [
          `  This assumes that ${mention.file} is an unchanged copy of ${formatFile(match, root)}. If it isn't, look at line ${mention.line} of the deployed file.`,
        ]
      : []),
    ...(mention.mayBeOneLineLate
      ? ['  The line may be off by one, because some versions of Dragonfly count an extra line.']
      : []),
    ...(isLineUnknown ? [`  ${describeUnknownLine(mention)}`] : []),
    '',
    // A slow log entry has no line, so only mark one that was measured.
    ...(isLineUnknown || (slow !== undefined && slow.line === undefined)
      ? []
      : [...formatExcerpt(marked), '']),
    ...(slow?.describe((line) => formatPlace({ ...match, line }, root)) ?? advice),
    ...describeDebugCommand(match.isFenced ? withoutGuardOperands(mention) : mention, {
      path,
      source: match.source,
    }).map((each) => `  ${each}`),
  ];
}

/** The debugger runs the script without its fence. */
function withoutGuardOperands(mention: Mention): Mention {
  const [keyCount, ...rest] = mention.operands ?? [];
  if (keyCount === undefined) return mention;
  const { keys, args } = splitGuardOperands({
    keys: rest.slice(0, Number(keyCount)),
    args: rest.slice(Number(keyCount)),
  });
  return { ...mention, operands: [String(keys.length), ...keys, ...args] };
}

/** Whether the line comes from another path than the logged one. Expanding includes moves lines, but keeps the SHA1. */
function assumesCopy(mention: Mention, match: Match): boolean {
  if (mention.file === undefined || !match.isLineMatched) return false;
  if (isFoundBySha1(mention, match) && match.line === mention.line) return false;
  return toDisplayPath('.', mention.file) !== formatFile(match, '.');
}

const formatFile = ({ script, line }: Match, root: string): string =>
  toDisplayPath(root, script.originOf(line).file);

function formatPlace({ script, line }: Match, root: string): string {
  const origin = script.originOf(line);
  return `${toDisplayPath(root, origin.file)}:${origin.line}`;
}

function describeUnknownLine({ file = 'user_script', line }: Mention): string {
  return line === undefined
    ? "The error doesn't say which line failed."
    : `No line of this script matches the error at ${file}:${line}. Look it up in the deployed file.`;
}

function describeDoubt({ sha1, functionName, prefix, line }: Mention, { isFoundByFile }: Match): string {
  if (isFoundByFile)
    return sha1 === undefined
      ? 'Found by its file name: the server may have run another version of this file.'
      : 'Found by its file name, but its SHA1 differs, so the line may have moved. Check out the commit that is deployed.';
  if (functionName !== undefined)
    return 'Found by name: the server may have another version of this library.';
  if (prefix !== undefined) return 'Found by its first lines, because the log has no SHA1.';
  return `This is a guess: the log has no SHA1, and no other script has a line ${line} that could fail this way.`;
}

function needsSavedCopy({ target, script, line }: Match): boolean {
  return target === undefined || script.originOf(line).file === savedScriptPath(script.source);
}

const toDisplayPath = (root: string, path: string): string => join(root, path).replaceAll('\\', '/');

const shorten = (code: string): string =>
  code.length > MAX_CODE_LENGTH ? `${code.slice(0, MAX_CODE_LENGTH)}…` : code;

/** Shows the script's own text, which is easier to read than an escaped string, with the line numbers of its file. */
function formatExcerpt({ script, line, isLineMatched }: Match): readonly string[] {
  const { file } = script.originOf(line);
  const { origins } = script;
  const isSaved = file === savedScriptPath(script.source);
  const near = linesOf(script.source)
    .map((code, i) => ({ code, scriptLine: i + 1, ...(isSaved ? { file, line: i + 1 } : origins[i]) }))
    .slice(Math.max(0, line - 1 - CONTEXT_LINES), line + CONTEXT_LINES)
    .filter((row) => row.file === file);
  // Comments after the file's last line of code may belong to the next file.
  const end = near.findLastIndex(
    ({ code, scriptLine }) => code !== '' && script.originOf(scriptLine).file === file,
  );
  const rows = near
    .slice(0, end + 1)
    .map((row) => ({ ...row, isMarked: isLineMatched && row.scriptLine === line }));
  const width = String(rows.at(-1)?.line).length;
  return rows.map(({ code, isMarked, line }) =>
    `  ${isMarked ? '>' : ' '} ${String(line).padStart(width)} | ${shorten(code)}`.trimEnd(),
  );
}
