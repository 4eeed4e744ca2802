/**
 * The TLS and password options of the subcommands that connect to a server. They have the same names as in redis-cli.
 */
import type { Command } from 'commander';

export function addTlsOptions(command: Command): Command {
  return command
    .option('--no-auth-warning', "don't warn that a password in the URL is visible in the process list")
    .optionsGroup('TLS options (for rediss:// URLs):')
    .option('--cacert <file>', 'CA certificate to verify the server with')
    .option('--cert <file>', 'client certificate')
    .option('--key <file>', 'private key of the client certificate')
    .option('--sni <host>', "host name to expect in the server's certificate (default: the URL's host)")
    .option('--insecure', "don't verify the server's certificate");
}
