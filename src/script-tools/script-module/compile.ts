/** Analyses a script or a function library, and returns everything that a generated module needs to know about it. */
import { basename, relative } from 'node:path';
import { fromText, toText } from '../../base/bytes.ts';
import { checkSize } from '../../base/file/read-limited.ts';
import { describeSystemError } from '../../base/system-error.ts';
import {
  type ExpandedScript,
  type LineOrigin,
  originOf,
} from '../../embedded/scripting/include/expanded-script.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { createScriptLinter } from '../lint/lint.ts';
import { makeSandboxes, type Sandboxes } from '../lint/sandbox/globals.ts';
import { parseScriptSelector } from '../project/embedded/source/script-selector.ts';
import { MAX_SCRIPT_MB } from '../project/file/read-text.ts';
import { type LibraryFunction, readLibrary } from '../typed-script/signature/library.ts';
import { readSignature, type Signature } from '../typed-script/signature/signature.ts';

interface CompiledLuaBase {
  /** The path from the project's root, or `path:NAME` for a script in a string. */
  readonly file: string;
  /** The text that the server receives. */
  readonly text: string;
  /** The source file and line of each line of `text`. */
  readonly origins: readonly LineOrigin[];
}

export interface CompiledScript extends CompiledLuaBase {
  readonly kind: 'script';
  /** The name of the script's file or constant, without an extension or a key count. */
  readonly baseName: string;
  readonly signature: Signature;
}

export interface CompiledLibrary extends CompiledLuaBase {
  readonly kind: 'library';
  readonly functions: readonly LibraryFunction[];
}

export type CompiledLua = CompiledScript | CompiledLibrary;

export class ScriptCompiler {
  readonly #root: string;
  #sandboxes: Sandboxes | undefined;

  /** @param root the directory that paths in the output are relative to */
  constructor(root: string) {
    this.#root = root;
  }

  /** @throws Error that starts with the file, if the script is invalid */
  compile(file: string, script: ExpandedScript): CompiledLua {
    if (script.includeErrors.length > 0) throw new Error(script.includeErrors.join('\n'));
    const shown = this.#displayPath(file);
    let compiled: CompiledLua | undefined;
    try {
      checkSize(script.text.length, MAX_SCRIPT_MB);
      compiled = this.#compileIfValid(shown, script);
    } catch (error) {
      throw new Error(`${shown}: ${describeSystemError(error)}`, { cause: error });
    }
    if (compiled === undefined) throw this.#createSyntaxError(script);
    return compiled;
  }

  #compileIfValid(file: string, script: ExpandedScript): CompiledLua | undefined {
    const sandboxes = (this.#sandboxes ??= makeSandboxes());
    const origins = script.origins.map((origin) => ({
      file: this.#displayPath(origin.file),
      line: origin.line,
    }));
    // Git may check files out with CRLF on Windows. Lua doesn't care, but the script's hash would change.
    const text = toText(script.text).replaceAll('\r\n', '\n');
    if (isLibrary(text)) {
      const library = readLibrary(fromText(text), sandboxes);
      return (
        library && {
          kind: 'library',
          file,
          origins,
          text: toText(library.source),
          functions: library.functions,
        }
      );
    }
    const [baseName, keys] = parseNameAndKeyCount(file, text);
    const signature = readSignature(script.text, sandboxes, keys);
    return signature && { kind: 'script', file, origins, text, baseName, signature };
  }

  #createSyntaxError(script: ExpandedScript): Error {
    const fault = createScriptLinter({})(script.text).find(({ rule }) => rule === 'syntax');
    const { file, line } = originOf(script, fault?.line ?? 1);
    return new Error(`${this.#displayPath(file)}:${line}: ${fault?.message ?? 'this is not valid Lua'}`);
  }

  /** Returns a relative path with forward slashes, so that the output is the same on every machine. */
  #displayPath(file: string): string {
    return relative(this.#root, file).replaceAll('\\', '/');
  }
}

/**
 * Splits a file name into the script's name and its number of keys, following BullMQ's convention (`addLog-2.lua`). A
 * suffix N only counts as a key count if it is 0, or if the script mentions `KEYS[N]`, even just in a comment. This
 * rules out names such as `sha-256.lua`.
 */
function parseNameAndKeyCount(file: string, text: string): readonly [name: string, keys: number] {
  const whole = parseScriptSelector(file)?.name ?? basename(file).replace(/\.lua$/i, '');
  const [, name, keys] = /^(.+)-(\d{1,3})$/s.exec(whole) ?? [];
  const isCount = name !== undefined && (Number(keys) === 0 || text.includes(`KEYS[${Number(keys)}]`));
  return isCount ? [name, Number(keys)] : [whole, 0];
}
