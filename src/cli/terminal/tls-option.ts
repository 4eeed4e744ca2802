/**
 * The TLS and password options of the subcommands that connect to a server. They have the same names as in redis-cli.
 */
import type { Command, OptionValues } from 'commander';
import { declareUsage } from '../usage/declaration.ts';

/** @param listUrls returns the URLs that the subcommand connects to */
export function addTlsOptions(
  command: Command,
  listUrls = ({ url = '' }: OptionValues): readonly string[] => [url],
): Command {
  declareUsage(command, {
    modes: [
      {
        when: ({ options }) => !listUrls(options).some((url) => /^rediss[:+]/i.test(url)),
        refuses: ['--cacert', '--cert', '--key', '--sni', '--insecure'],
        because: 'no connection uses TLS. To encrypt it, write --url rediss://host:port',
      },
    ],
  });
  return command
    .option('--no-auth-warning', "don't warn that a password in the URL is visible in the process list")
    .optionsGroup('TLS options (for rediss:// URLs):')
    .option('--cacert <file>', 'CA certificate to verify the server with')
    .option('--cert <file>', 'client certificate')
    .option('--key <file>', 'private key of the client certificate')
    .option('--sni <host>', "host name to expect in the server's certificate (default: the URL's host)")
    .option('--insecure', "don't verify the server's certificate");
}
