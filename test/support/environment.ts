/**
 * Removes NODE_EXTRA_CA_CERTS from the environment of the processes that tests start. With it, Node reads all of the
 * machine's certificates first, which takes three times as long as its start-up. Tests only talk to loopback.
 */

/** Restores the certificates for npm, the only program in the tests that reaches a registry. */
export const NPM_CERTIFICATES = { NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS };

delete process.env.NODE_EXTRA_CA_CERTS;

// Many tests make a race search incomplete on purpose, and `explore` would report each of them to the CI system.
delete process.env.GITHUB_ACTIONS;

// Commands such as `tidelock exec` look for a server on port 6379, which belongs to the developer.
process.env.TIDELOCK_LOCAL_PORT = '0';

// The lock commands would use the developer's server, and `tidelock eval` would warn that it doesn't.
delete process.env.REDIS_URL;
