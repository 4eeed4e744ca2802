/**
 * A setup file that runs after a preset's. Those may replace `fetch` with a polyfill, which would send Upstash requests to
 * the real database, so this wraps it again.
 */
import { usesUpstash } from '../../embedded/upstash/environment.ts';
import { servers } from '../../test-tools/testing/global-servers.ts';
import { registerUpstash } from '../../test-tools/testing/upstash.ts';

if (usesUpstash(process.env)) registerUpstash(servers.router, process.env);
