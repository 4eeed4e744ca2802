/** Turns an imported `.lua` file into a JavaScript module. The bundler plugins, Jest and the Node loader share this. */
import { relative } from 'node:path';
import { describeSystemError } from '../../base/system-error.ts';
import { readExpandedSync } from '../../embedded/scripting/include/expand.ts';
import type { ExpandedScript } from '../../embedded/scripting/include/expanded-script.ts';
import { readPreferringEditor } from '../project/file/read-text.ts';
import { ScriptCompiler } from './compile.ts';
import { DeclarationFiles } from './declaration-file.ts';
import { assignExportNames, type LuaModule } from './function-names.ts';
import { generateImportedModule } from './generate-module.ts';
import { checkImportOptions, type LuaImportOptions } from './lua-options.ts';

/** Reads a script with its includes. `onFile` is told every path, also of a missing file, so that it can be watched. */
export function readImportedScript(path: string, onFile: (path: string) => void = () => {}): ExpandedScript {
  return readExpandedSync(path, (file) => {
    if (file !== path) onFile(file);
    return readPreferringEditor(file);
  });
}

/** Whether an import such as `with { type: 'text' }` asks for something other than the script's functions. */
export function asksForOtherType(attributes: { readonly type?: string | undefined } | undefined): boolean {
  return (attributes?.type ?? 'lua') !== 'lua';
}

export class LuaImporter {
  readonly #root: string;
  readonly #options: LuaImportOptions;
  readonly #compiler: ScriptCompiler;
  readonly #declarations = new DeclarationFiles();

  /**
   * @param root the directory that paths in error messages are relative to
   * @throws TypeError if an option is unknown
   */
  constructor(root: string, options: LuaImportOptions = {}) {
    checkImportOptions(options);
    this.#root = root;
    this.#options = options;
    this.#compiler = new ScriptCompiler(root);
  }

  /**
   * Returns the module for a script, and updates the script's declaration file.
   * @throws Error with the file and line, if the script is invalid
   */
  load(path: string, script: ExpandedScript, kind: 'module' | 'commonjs'): string {
    const [named] = assignExportNames([this.#compiler.compile(path, script)]) as readonly [LuaModule];
    this.#updateDeclaration(path, named);
    return generateImportedModule(named, kind);
  }

  #updateDeclaration(path: string, named: LuaModule): void {
    if (/[\\/]node_modules[\\/]/.test(path)) return;
    try {
      if (this.#options.declarations ?? this.#declarations.needsDeclarations(path))
        this.#declarations.update(path, named);
    } catch (error) {
      // The build itself doesn't need the file, and its directory may be read-only.
      process.emitWarning(
        `tidelock could not update the types of ${relative(this.#root, path)}: ${describeSystemError(error)}`,
      );
    }
  }
}
