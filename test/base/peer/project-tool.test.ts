import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { findProjectTool } from '../../../src/base/peer/project-tool.ts';
import { enterProject } from '../../support/temporary-project.ts';

const TOOL = { feature: 'The lab', name: 'tool', minimum: '4' };

/** The files of a package that exports its own version. */
const install = (directory: string, version: string, name = 'tool') => ({
  [`${directory}/node_modules/${name}/package.json`]: JSON.stringify({ name, version }),
  [`${directory}/node_modules/${name}/index.js`]: `module.exports = '${version}';`,
});

it.each([
  ['in the working directory', install('.', '4.1.0'), '4.1.0'],
  ["beside the user's file", install('api', '4.2.0'), '4.2.0'],
  ['past an outdated copy', { ...install('.', '3.0.0'), ...install('api', '5.0.0') }, '5.0.0'],
  ['nowhere if it is missing', {}, undefined],
])('finds a tool %s', (_, files, version) => {
  enterProject(files);
  expect(findProjectTool(TOOL, resolve('api/job.ts'))?.load()).toBe(version);
});

it("prefers the project's copy to the one beside tidelock", () => {
  enterProject(install('.', '9.0.0', 'esbuild'));
  expect(findProjectTool({ ...TOOL, name: 'esbuild', minimum: '0.18' })?.load()).toBe('9.0.0');
});

it('names the installed version if every copy is too old', () => {
  enterProject(install('.', '3.0.0'));
  expect(() => findProjectTool(TOOL)).toThrow('The lab requires tool 4 or later, but 3.0.0 is installed');
});
