/** Before the slow tests: else each worker would begin with a build of its own. vitest's own process reads no TypeScript. */
import '../source/register.mjs';

export async function setup() {
  const { buildCommandLine } = await import('./command-line.ts');
  await buildCommandLine();
}
