/** The webpack loader for `.lua` files. */
import { normalize } from 'node:path';
import { LuaImporter, readImportedScript } from './lua-import.ts';

interface LoaderContext {
  readonly resourcePath: string;
  readonly rootContext: string;
  getOptions(): object;
  addDependency(path: string): void;
}

/** The loader. Its options are those of the other bundler plugins. @hidden */
export default function luaLoader(this: LoaderContext): string {
  const script = readImportedScript(this.resourcePath, (path) => this.addDependency(normalize(path)));
  return new LuaImporter(this.rootContext, this.getOptions()).load(this.resourcePath, script, 'module');
}
