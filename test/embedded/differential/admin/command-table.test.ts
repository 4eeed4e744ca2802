import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findUnsupportedCommand } from '../../../../src/embedded/compat/unsupported.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { canonicalizeReply } from '../../../support/commands/canonical.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';
import { parseFrame, type RespNode, serialiseFrame } from '../../../support/wire/resp-frame.ts';

/** Free-text fields of COMMAND DOCS, which tidelock words differently. */
const PROSE = new Set(['summary', 'complexity', 'replaced_by']);

/**
 * Fields that newer servers changed, by renaming arguments and deprecating other commands. tidelock reports the same
 * for all versions.
 */
const AS_IN_7_0: ReadonlySet<string> = new Set(
  REFERENCE_COMPAT === 'redis-7.0'
    ? []
    : ['arguments', 'history', 'doc_flags', 'deprecated_since', 'replaced_by', 'complexity'],
);

/** Flattens one command's map into lines, without its subcommands. For free-text fields, only the field name is kept. */
function flattenDocs(raw: string): readonly string[] {
  const [, docs] = itemsOf(parseFrame(raw));
  const fields = itemsOf(docs);
  return fields.flatMap((name, i) => {
    if (i % 2 === 1 || name.kind !== 'bulk' || name.body === 'subcommands') return [];
    if (AS_IN_7_0.has(name.body)) return [];
    const value = fields[i + 1]!;
    if (PROSE.has(name.body)) return [name.body];
    if (name.body === 'history') return [`history ${versionsIn(value)}`];
    return [`${name.body} ${serialiseFrame(value).replaceAll('\r\n', ' ')}`];
  });
}

/** The history text is also worded differently, so only its versions are compared, each once. */
function versionsIn(history: RespNode): string {
  const versions = itemsOf(history).map((change) => serialiseFrame(itemsOf(change)[0]!));
  return `${[...new Set(versions)].toSorted()}`;
}

/** Whether docs/embedded/differences.md lists the command as unsupported. */
function isUnsupported(name: string): boolean {
  return (
    /^cluster\|(migration|syncslots)$/.test(name) ||
    findUnsupportedCommand(name.replace(/\|.*/, '')) !== undefined
  );
}

function itemsOf(node: RespNode | undefined): readonly RespNode[] {
  return node?.kind === 'aggregate' ? node.items : [];
}

describe.skipIf(!oracleAvailable)('the command table matches redis-server (needs redis-server)', () => {
  let oracle: Oracle;
  let theirs: RawConnection;
  const engine = new Engine({ compat: REFERENCE_COMPAT });
  const ours = new EngineConnection(engine);
  // A container's entry includes its subcommands, which are also compared individually.
  const rows = [...engine.core.commands.values()].flatMap((command) => [
    command,
    ...(command.subcommands ?? []),
  ]);
  // JSON is a module, which these builds of the server lack.
  const names = rows.filter(({ group }) => group !== 'json').map(({ fullName }) => fullName);
  beforeAll(async () => {
    oracle = await requireOracle();
    theirs = await RawConnection.connect(oracle.port);
    await theirs.call('HELLO', '3');
    ours.call(['HELLO', '3']);
  });
  afterAll(async () => {
    theirs.close();
    await oracle.stop();
  });

  it('COMMAND INFO reports the same arity, flags, keys, categories and tips', async () => {
    const different: string[] = [];
    for (const name of names.filter((each) => REFERENCE_COMPAT !== 'redis-8.8' || each !== 'cluster')) {
      const wanted = canonicalizeReply(await theirs.call('COMMAND', 'INFO', name), 'deep');
      if (canonicalizeReply(ours.call(['COMMAND', 'INFO', name]), 'deep') !== wanted) different.push(name);
    }
    expect(different).toEqual([]);
  });

  it('COMMAND DOCS reports the same fields for every command', async () => {
    const different: string[] = [];
    for (const name of names) {
      const actual = flattenDocs(ours.call(['COMMAND', 'DOCS', name]));
      const expected = flattenDocs(await theirs.call('COMMAND', 'DOCS', name));
      if (actual.join('\n') !== expected.join('\n'))
        different.push(
          `${name}: ${actual.filter((each) => !expected.includes(each))} / ${expected.filter((each) => !actual.includes(each))}`,
        );
    }
    expect(different).toEqual([]);
  });

  it('COMMAND LIST returns the same commands, apart from unsupported and JSON ones', async () => {
    const namesIn = (raw: string): readonly string[] =>
      itemsOf(parseFrame(raw)).map((each) => (each.kind === 'bulk' ? each.body : ''));
    const listed = namesIn(ours.call(['COMMAND', 'LIST']));
    const wanted = namesIn(await theirs.call('COMMAND', 'LIST'));
    expect(wanted.filter((name) => !listed.includes(name) && !isUnsupported(name))).toEqual([]);
    expect(listed.filter((name) => !wanted.includes(name) && !name.startsWith('json.'))).toEqual([]);
  });

  it('every command has a summary sentence', () => {
    for (const { fullName, summary } of rows) expect(summary, fullName).toMatch(/^[A-Z].*\.$/);
  });
});
