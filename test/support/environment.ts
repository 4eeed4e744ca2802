/** The environment of the processes that tests start. */

/**
 * With NODE_EXTRA_CA_CERTS, Node reads all certificates of the machine before anything else, which takes three times as
 * long as its start. Only npm needs them: tests talk to loopback.
 */
export function withoutCertificates(): NodeJS.ProcessEnv {
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
  return env;
}
