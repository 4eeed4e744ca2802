/** Bundles `tidelock/scripts` into one minified expression, which `tidelock bundle --standalone` writes into modules. */
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

export function buildScriptRuntime(): string {
  const { outputFiles } = buildSync({
    stdin: {
      contents:
        "export { defineLibrary } from './define-library.ts'; export { defineScript } from './define-script.ts';",
      resolveDir: fileURLToPath(new URL('../src/script-tools/typed-script', import.meta.url)),
    },
    bundle: true,
    minify: true,
    format: 'esm',
    platform: 'node',
    target: 'es2022',
    legalComments: 'none',
    write: false,
  });
  const code = (outputFiles[0]?.text ?? '')
    .replace(/import\{createHash as ([\w$]+)\}from"node:crypto";/, 'var $1=$$crypto.createHash;')
    .replace(
      /export\{([\w$]+) as defineLibrary,([\w$]+) as defineScript\};\s*$/,
      'return{defineLibrary:$1,defineScript:$2}',
    );
  if (/\b(?:import|export)[{"* ]/.test(code))
    throw new Error('the runtime of tidelock/scripts has a new import or export: handle it here');
  return `(()=>{${code}})()`;
}
