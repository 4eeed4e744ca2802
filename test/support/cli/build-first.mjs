/**
 * Builds the package before the slow tests, so that each worker doesn't start its own build. This is JavaScript because
 * Vitest's own process can't load TypeScript.
 */
import '../../../build/runner/register.mjs';

export async function setup() {
  const { buildCommandLine } = await import('./command-line.ts');
  await buildCommandLine();
}
