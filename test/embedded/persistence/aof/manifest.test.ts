/** Tests that manifests written by redis-server 7.0 are parsed, and that those it would reject are rejected. */
import { describe, expect, it } from 'vitest';
import { formatManifest, parseManifest } from '../../../../src/embedded/persistence/aof/manifest.ts';

const base = { name: 'appendonly.aof.2.base.rdb', sequence: 2 };
const increments = [
  { name: 'appendonly.aof.2.incr.aof', sequence: 2 },
  { name: 'appendonly.aof.5.incr.aof', sequence: 5 },
];

describe('an AOF manifest', () => {
  it('round-trips through formatting and parsing', () => {
    const manifest = {
      base,
      incrementalFiles: increments,
      history: [{ name: 'appendonly.aof.1.base.rdb', sequence: 1 }],
    };
    expect(parseManifest(formatManifest(manifest))).toEqual(manifest);
  });

  it.each([
    ['my log.aof.1.base.rdb', 'file "my log.aof.1.base.rdb" seq 1 type b\n'],
    ['日本.aof.1.base.rdb', 'file "\\xe6\\x97\\xa5\\xe6\\x9c\\xac.aof.1.base.rdb" seq 1 type b\n'],
    ['a"b.aof.1.base.rdb', 'file "a\\"b.aof.1.base.rdb" seq 1 type b\n'],
    ["o'hara.aof.1.base.rdb", 'file "o\'hara.aof.1.base.rdb" seq 1 type b\n'],
  ])('quotes %j as redis-server does', (name, line) => {
    const manifest = { base: { name, sequence: 1 }, incrementalFiles: [], history: [] };
    expect(formatManifest(manifest)).toBe(line);
    expect(parseManifest(line)).toEqual(manifest);
  });

  it.each(['my log.aof', 'my own log.aof', "o'hara.aof", 'a"b.aof'])(
    'accepts the unquoted file name %j',
    (name) => {
      const text = `file ${name}.2.base.rdb seq 2 type b\nfile ${name}.2.incr.aof seq 2 type i\n`;
      expect(parseManifest(text)).toEqual({
        base: { name: `${name}.2.base.rdb`, sequence: 2 },
        incrementalFiles: [{ name: `${name}.2.incr.aof`, sequence: 2 }],
        history: [],
      });
    },
  );

  it('accepts comments, quoted names and unknown attributes', () => {
    const text = '# made by hand\nfile "a b.aof" seq 1 type i startoffset 0\n';
    expect(parseManifest(text)).toMatchObject({ incrementalFiles: [{ name: 'a b.aof', sequence: 1 }] });
  });

  it.each([
    ['', 'line 1 is not a valid manifest entry'],
    ['file a seq 1 type b\n\nfile b seq 1 type i\n', 'line 2 is not a valid manifest entry'],
    ['file ../a seq 1 type b\n', 'line 1 is not a valid manifest entry'],
    ['file a seq 1 type i sealed x\n', 'line 1 is not a valid manifest entry'],
    ['file a seq x type b\n', 'line 1 is not a valid manifest entry'],
    ['file a seq 1 type z\n', 'line 1 is not a valid manifest entry'],
    ['file a seq 1 type b\nfile b seq 2 type b\n', 'it lists two base files'],
    ['file a seq 2 type i\nfile b seq 1 type i\n', 'its files are out of order'],
    ['file a seq 1 type h\n', 'it lists no files'],
  ])('is rejected if it is %j', (text, problem) => {
    expect(parseManifest(text)).toBe(problem);
  });
});
