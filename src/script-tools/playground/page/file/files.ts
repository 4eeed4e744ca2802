/** The entry point of files.js. Only a page with a project loads it, which keeps the first load of other pages small. */
export { FileBar } from './file-bar.ts';
export { receiveEdits } from './hand-over.ts';
export { listEdits } from './line-diff.ts';
