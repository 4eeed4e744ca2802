/** Formats a command's metadata for COMMAND DOCS. */
import { bytes } from '../../../base/bytes.ts';
import { EMPTY_ARRAY, MapReply, type Reply, SetReply, Status } from '../../../base/reply.ts';
import { type IntroducedIn, includesFeature, type Release } from '../../compat/release.ts';
import { type Command, FLAGS } from '../../core/command/command.ts';
import { type Argument, parseSyntax } from '../../core/command/syntax.ts';

/** Redis 8.0 has no documentation for the commands of its vector set module, and only returns these fields. */
const MODULE_COMMAND_DOCS = ['group', 'module', 'module', 'vectorset'].map(bytes);
const MODULE_DOCS_SINCE: IntroducedIn = { since: '8.8.0' };

/** Builds a command's entry in COMMAND DOCS. */
export function commandDocs(command: Command, release: Release | undefined): Reply {
  const isModule = (command.mask & FLAGS.module) !== 0;
  if (isModule && release !== undefined && !includesFeature(release, MODULE_DOCS_SINCE))
    return new MapReply(MODULE_COMMAND_DOCS);
  const fields: Reply[] = [
    bytes('summary'),
    bytes(command.summary),
    bytes('since'),
    bytes(reportedSinceVersion(command, release) ?? ''),
    ...(isModule ? MODULE_COMMAND_DOCS : [bytes('group'), bytes(command.group)]),
  ];
  if (command.complexity !== '' && !isModule) fields.push(bytes('complexity'), bytes(command.complexity));
  const { deprecated, isInternal } = command;
  if (deprecated !== undefined || isInternal)
    fields.push(bytes('doc_flags'), new SetReply([status(isInternal ? 'syscmd' : 'deprecated')]));
  if (deprecated !== undefined)
    fields.push(bytes('deprecated_since'), bytes(deprecated[0]), bytes('replaced_by'), bytes(deprecated[1]));
  const args = parseSyntax(command).map((each) =>
    each.isDocumentedAsString ? { name: each.name, type: 'string' } : each,
  );
  const history = [...describeAddedArguments(args, release), ...(command.history ?? [])].toSorted(
    (one, other) => one.localeCompare(other, 'en', { numeric: true }),
  );
  if (history.length > 0)
    fields.push(
      bytes('history'),
      new SetReply(
        history.map((each): Reply => [versionOfHistoryNote(each), bytes(each.slice(each.indexOf(' ') + 1))]),
      ),
    );
  if (args.length > 0) fields.push(bytes('arguments'), argumentReplies(args, release));
  if (command.subcommands !== undefined)
    fields.push(
      bytes('subcommands'),
      new MapReply(
        command.subcommands.flatMap((each): Reply[] => [bytes(each.fullName), commandDocs(each, release)]),
      ),
    );
  return new MapReply(fields.length > 0 ? fields : EMPTY_ARRAY);
}

const status = (text: string): Status => new Status(bytes(text));
const versionOfHistoryNote = (change: string): Reply => bytes(change.slice(0, change.indexOf(' ')));

/** Generates `history` notes for the arguments that later versions added to a command. */
function describeAddedArguments(all: readonly Argument[], release: Release | undefined): readonly string[] {
  const found = new Map<string, string[]>();
  const collect = (args: readonly Argument[], from: string | undefined): void => {
    for (const each of argumentsInRelease(args, release)) {
      const since = reportedSinceVersion(each, release) ?? from;
      const { token, name, parts = [] } = each;
      const isNamed = token !== undefined || parts.length === 0;
      if (since !== undefined && isNamed)
        found.set(since, [...(found.get(since) ?? []), `\`${token || name}\``]);
      collect(parts, isNamed ? undefined : since);
    }
  };
  collect(all, undefined);
  return [...found].map(([since, names]) => `${since} Added ${names.join(', ')}.`);
}

function argumentsInRelease(args: readonly Argument[], release: Release | undefined): readonly Argument[] {
  return release === undefined ? args : args.filter((each) => includesFeature(release, each));
}

/** The version from which COMMAND DOCS includes `display_text`. */
const DISPLAY_TEXT_SINCE: IntroducedIn = { since: '7.2.0' };

function argumentReplies(args: readonly Argument[], release: Release | undefined): readonly Reply[] {
  return argumentsInRelease(args, release).map((each) => argumentReply(each, release));
}

function argumentReply(argument: Argument, release: Release | undefined): Reply {
  const { name, display = name, type, keySpecIndex, token, deprecatedSince, flags, parts } = argument;
  const since = reportedSinceVersion(argument, release);
  const fields: Reply[] = [bytes('name'), bytes(name), bytes('type'), bytes(type)];
  if (parts === undefined && release !== undefined && includesFeature(release, DISPLAY_TEXT_SINCE))
    fields.push(bytes('display_text'), bytes(display));
  if (keySpecIndex !== undefined) fields.push(bytes('key_spec_index'), keySpecIndex);
  if (token !== undefined) fields.push(bytes('token'), bytes(token));
  if (since !== undefined) fields.push(bytes('since'), bytes(since));
  if (deprecatedSince !== undefined) fields.push(bytes('deprecated_since'), bytes(deprecatedSince));
  if (flags !== undefined)
    fields.push(bytes('flags'), new SetReply(flags.map((flag) => new Status(bytes(flag)))));
  if (parts !== undefined) fields.push(bytes('arguments'), argumentReplies(parts, release));
  return new MapReply(fields);
}

/** Returns the `since` version to report. Valkey reports its own version, except for features inherited from Redis. */
function reportedSinceVersion(
  { since, valkeySince }: IntroducedIn,
  release: Release | undefined,
): string | undefined {
  return release?.product === 'valkey' ? (valkeySince ?? since) : since || valkeySince;
}
