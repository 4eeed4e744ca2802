/** Finds the names that comments and test titles cite, but the code doesn't contain, which is what a renaming leaves behind. */
import { dirname, join } from 'node:path';
import ts from 'typescript';
import { readProjectFile } from './project-files.ts';
import type { Source } from './source-code.ts';

const WORD = /[A-Za-z_$][\w$]*/g;
/** A name in backticks or in a link, or a constant such as MAX_TTL_MS. */
const CITED_NAME = /`#?([A-Za-z]\w*)(?:\(\))?`|\{@link #?(\w+)|\b([A-Z][A-Z\d]*(?:_[A-Z\d]+)+)\b/g;
/** The build's comments cite no Redis commands, so there a single word in capitals is a constant too. */
export const CITED_IN_BUILD = new RegExp(`${CITED_NAME.source}|\\b([A-Z]{5,})\\b`, 'g');

/** Names from the sources of Lua, Redis and Node, and numbered names such as `r1`. */
const FOREIGN_NAME = /^(LUAI?_|lua_|VARARG_|NODE_|PROTO_|SDS_|REDIS_)|_RO$|^[a-z]+\d+$/;
/** More names from other projects, and names in examples. */
const OTHER_NAMES = `
  LD_STR_HUMAN STREAM_LISTPACK_MAX_SIZE LFU_INIT_VAL aofInfoFormat fsyncFileDir double2ll lpAppend lpEncodeBacklen HYLL KEA
  LFIELDS_PER_FLUSH NO_REG lastfree barg atoi strtod strtoul strpbrk sprintf roundf INT_MIN SSUBSCRIBE TCPWRAP su tsc nodenext
  surrogateescape domain nanoid Db globalTeardown moduleNameMapper toStrictEqual GlideClusterClient defaultDecoder AppendLine
  scriptLoad functionLoad evalWriteAsync shop shop__1a2b3c4d5e6f maxmemoryPolicy appendOnly userId order_id jid paid rateKey
  workerKey RATE_KEY DROP_LOCK TAKE_TOKEN takeToken takeTOKEN abbbaa getRootProject createVitest MOVING camelCase reserveClient
  PostgresDialect findOrCreate pipelining withReplicas returnsRow exactOptionalPropertyTypes SuppressedError MockAgent noexec`;

/** @param otherCode more text whose words count as existing, such as the Lua scripts */
export function findStaleNames(
  sources: readonly Source[],
  otherCode: readonly string[],
  citedName = CITED_NAME,
): readonly string[] {
  const known = collectWords(otherCode);
  const cited: { path: string; name: string }[] = [];
  for (const { path, text, tree } of sources) {
    let end = 0;
    const readUpTo = (start: number): void => {
      for (const [, ...names] of text.slice(end, start).matchAll(citedName))
        cited.push({ path, name: names.join('') });
    };
    // Between two leaves of the tree there are only comments, keywords and punctuation.
    const visit = (node: ts.Node): void => {
      if (!ts.isToken(node)) return void ts.forEachChild(node, visit);
      readUpTo(node.getStart(tree));
      for (const word of node.getText(tree).match(WORD) ?? []) known.add(word);
      end = node.end;
    };
    visit(tree);
  }
  return cited
    .filter(({ name }) => !known.has(name) && !FOREIGN_NAME.test(name))
    .map(({ path, name }) => `${path} ${name}`);
}

/** The title of a test or a group, also after `.each(…)`. */
const TITLE = /(?:\b(?:it|describe)|^\]?\)|\]\))\(\s*(['"`])((?:(?!\1).)+)\1/gm;
/** A name in camel case, with the parentheses that mark it as a function. */
const TITLE_NAME = /(?<![\w$.'"-])([a-z]+(?:[A-Z][a-z\d]+)+)(\(\))?(?!\w)/g;
const RELATIVE_IMPORT = /from '(\.[^']+\.ts)'/g;
const COMMENT = /\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/ .*/gm;

/**
 * Finds stale names in the titles of a test file. Every name must exist in that file's code or in `sourceWords`. The
 * subject of a test, written `name()` or as the whole title, must be in that file or in one that it imports.
 */
export function findStaleTitleNames(path: string, sourceWords: ReadonlySet<string>): readonly string[] {
  const text = readProjectFile(path);
  const ownWords = new Set(text.replace(TITLE, '').replace(COMMENT, '').match(WORD));
  const isImported = (name: string) =>
    [...text.matchAll(RELATIVE_IMPORT)].some(([, file = '']) =>
      new RegExp(`\\b${name}\\b`).test(readProjectFile(join(dirname(path), file))),
    );
  return [...text.matchAll(TITLE)].flatMap(([, , title = '']) =>
    [...title.matchAll(TITLE_NAME)]
      .filter(([, name = '', call]) => {
        const isSubject = title === name || (call !== undefined && title.startsWith(name));
        return !ownWords.has(name) && !(isSubject ? isImported(name) : sourceWords.has(name));
      })
      .map(([, name = '']) => name),
  );
}

/** Returns every word in the texts, and the names from other projects. */
export function collectWords(texts: readonly string[]): Set<string> {
  return new Set([OTHER_NAMES, ...texts].flatMap((text) => text.match(WORD) ?? []));
}
