/** Finds the names that comments cite but the code doesn't contain, which is what a renaming leaves behind. */
import ts from 'typescript';
import type { Source } from './source-code.ts';

const WORD = /[A-Za-z_$][\w$]*/g;
/** A name in backticks or in a link, or a constant such as MAX_TTL_MS. */
const CITED_NAME = /`#?([A-Za-z]\w*)(?:\(\))?`|\{@link #?(\w+)|\b([A-Z][A-Z\d]*(?:_[A-Z\d]+)+)\b/g;

/** Names from the sources of Lua, Redis and Node, and numbered names such as `r1`. */
const FOREIGN_NAME = /^(LUAI?_|lua_|VARARG_|NODE_|PROTO_|SDS_|REDIS_)|_RO$|^[a-z]+\d+$/;
/** More names from other projects, and names in examples. */
const OTHER_NAMES = `
  LD_STR_HUMAN STREAM_LISTPACK_MAX_SIZE LFU_INIT_VAL aofInfoFormat fsyncFileDir double2ll lpAppend lpEncodeBacklen HYLL KEA
  LFIELDS_PER_FLUSH NO_REG lastfree barg atoi strtod strtoul strpbrk sprintf roundf INT_MIN SSUBSCRIBE TCPWRAP su tsc nodenext
  surrogateescape domain nanoid Db globalTeardown moduleNameMapper toStrictEqual GlideClusterClient defaultDecoder AppendLine
  scriptLoad functionLoad evalWriteAsync shop shop__1a2b3c4d5e6f maxmemoryPolicy appendOnly userId order_id jid paid rateKey
  workerKey RATE_KEY DROP_LOCK TAKE_TOKEN takeToken takeTOKEN abbbaa getRootProject MOVING`;

/** @param otherCode more text whose words count as existing, such as the Lua scripts */
export function findStaleNames(sources: readonly Source[], otherCode: readonly string[]): readonly string[] {
  const known = new Set([OTHER_NAMES, ...otherCode].flatMap((text) => text.match(WORD) ?? []));
  const cited: { path: string; name: string }[] = [];
  for (const { path, text, tree } of sources) {
    let end = 0;
    const readUpTo = (start: number): void => {
      for (const [, ...names] of text.slice(end, start).matchAll(CITED_NAME))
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
