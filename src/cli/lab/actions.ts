/** The actions of the `lab` subcommands, in one module that is only loaded when it is needed. */
export { labCompare } from './compare.ts';
export { labExplore } from './explore.ts';
export { labList } from './list.ts';
export { labReplay } from './replay.ts';
export { labRun } from './run.ts';
export { checkReportFiles } from './write-report.ts';
