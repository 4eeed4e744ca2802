export { Lock as DropInLock, Redlock as DropIn } from '../../../../src/node-redlock.ts';
export { Redlock } from '../../../../src/redlock.ts';
