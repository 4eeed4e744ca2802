/** Reads all the code that may use a file's variables. Nothing is cached, because editors don't report every change on disk. */
import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { tryOrUndefined } from '../../../../base/error.ts';
import { decodeSource } from '../../../../base/file/decode.ts';
import { readExpandedSync } from '../../../../embedded/scripting/include/expand.ts';
import { listLiterals } from '../../../project/embedded/match-piece.ts';
import { isGenerated, readEmbeddedAndImportedScripts } from '../../../project/embedded/read-source-files.ts';
import type { ConstantFragment } from '../../../project/embedded/source/fragment.ts';
import { isSourceFile } from '../../../project/embedded/source/script-selector.ts';
import { SourceModules } from '../../../project/embedded/source/source-file.ts';
import { findFiles, JAVASCRIPT_FILES } from '../../../project/file/find-files.ts';
import { readPreferringEditor } from '../../../project/file/read-text.ts';
import { findConnectedSources } from './import-graph.ts';
import type { Project } from './project.ts';
import { fromEmbeddedScript, fromLuaFiles, type Script } from './script.ts';

const BUILD_OUTPUT_GLOBS = ['**/{coverage,dist,build,out}/**', '**/*.d.{ts,cts,mts}'];

export interface RelatedCode {
  readonly scripts: readonly Script[];
  /** Every string in the related source files, whether or not it is known to be part of a script. */
  readonly literals: readonly ConstantFragment[];
  /** False if the file is in no known project, so that only its own directory and the open files were searched. */
  readonly isComplete: boolean;
}

export function readRelatedCode(path: string, project: Project): RelatedCode {
  const textOf = (file: string) => project.files.textOf(file);
  const roots = project.rootsFor(path);
  const isComplete = roots.length > 0 || !isAbsolute(path);
  const onDisk = isComplete
    ? roots.flatMap((root) => [
        ...listFiles(root, '**/*.lua'),
        ...listFiles(root, JAVASCRIPT_FILES, BUILD_OUTPUT_GLOBS),
      ])
    : listFiles(dirname(path), '*.lua');
  const paths = [...new Set([path, ...project.files.paths, ...onDisk])];
  const sources = paths
    .filter(isSourceFile)
    .map(
      (file) => [file, textOf(file) ?? tryOrUndefined(() => decodeSource(readFileSync(file))) ?? ''] as const,
    )
    .filter(([, text]) => !isGenerated(text));
  const related = findConnectedSources(path, new Map(sources), textOf);
  const modules = new SourceModules('.', textOf);
  // A Lua file that is only read has been expanded with its includes already.
  const embedded = readEmbeddedAndImportedScripts(related, modules).filter(
    ({ fragments }) => fragments.length > 1 || fragments.some(({ file }) => related.has(file.path)),
  );
  const literals = [...related.keys()]
    .flatMap((file) => modules.get(file) ?? [])
    .flatMap(({ file, tokens }) => listLiterals(file, tokens).flat())
    .filter((fragment) => fragment.kind === 'known');
  const luaFiles = isSourceFile(path) ? [] : paths.filter((file) => !isSourceFile(file));
  const expanded = luaFiles.map((file) =>
    tryOrUndefined(() => readExpandedSync(file, (each) => readPreferringEditor(each, textOf))),
  );
  const parts = new Set([...expanded, ...embedded].flatMap((script) => [...(script?.includedFiles ?? [])]));
  const wholes = expanded.flatMap((script, i) =>
    script === undefined ||
    (parts.has(luaFiles[i]!) && luaFiles[i] !== path && !script.includedFiles.has(path))
      ? []
      : [script],
  );
  return {
    scripts: [...wholes.map(fromLuaFiles), ...embedded.map(fromEmbeddedScript)],
    literals,
    isComplete,
  };
}

function listFiles(root: string, pattern: string, exclude: readonly string[] = []): readonly string[] {
  return findFiles([pattern], { root, exclude }).map((name) => join(root, name).replaceAll('\\', '/'));
}
