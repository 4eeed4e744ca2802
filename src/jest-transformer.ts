/** Not exported: `withTidelock` gives Jest the path of this file. */
export { default } from './test-runners/jest/transformer.ts';
