/** The part of tidelock that setup.ts loads once per Jest worker, outside the sandboxes of the test files. */
export { CommandError } from '../../base/plain/command-error.ts';
export { Engine } from '../../embedded/engine/engine.ts';
export { createServers, Servers } from '../../test-tools/testing/servers.ts';
