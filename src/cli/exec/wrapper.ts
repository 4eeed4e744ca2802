/** Writes shell scripts that stand in for `node` and `redis-cli` on a test command's `PATH`. Windows gets none. */
import { realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { quoteForSh } from '../../base/shell-word.ts';

/** The options of redis-cli that take a value, except for those that choose the server. */
const VALUE_OPTIONS =
  '-[arindDtX]|--user|--pass|--sni|--cacert|--cacertdir|--cert|--key|--eval|--rdb|--pattern';

/** Returns the path of a file that is built next to the command line. */
export function findBuiltFile(name: string): string {
  return join(dirname(realpathSync(process.argv[1] ?? '')), name);
}

/**
 * Writes a `node` command that restores flags. Scripts such as `NODE_OPTIONS=--experimental-vm-modules jest` overwrite the
 * variable, and would otherwise reach the real server.
 * @param lastStep shell code that runs just before Node
 */
export function writeNodeWrapper(directory: string, flags: readonly string[], lastStep = ''): void {
  const script = `#!/bin/sh
for tidelock_flag in ${flags.map(quoteForSh).join(' ')}; do
  case " $NODE_OPTIONS " in *" $tidelock_flag "*) ;; *) export NODE_OPTIONS="$NODE_OPTIONS $tidelock_flag" ;; esac
done
${lastStep}
tidelock_node=$(${findNext('node', directory)}) || tidelock_node=${quoteForSh(process.execPath)}
[ "$tidelock_node" = "$0" ] && tidelock_node=${quoteForSh(process.execPath)}
exec "$tidelock_node" "$@"
`;
  writeFileSync(join(directory, 'node'), script, { mode: 0o755 });
}

/**
 * Writes a command that refuses to call a port, except with `PING`. It covers scripts such as `redis-cli flushall && jest`.
 * @param program `redis-cli`, or a program with the same options
 * @param allowed the addresses that it may still call, as `host:port` or `host:*`
 */
export function writeCliWrapper(
  directory: string,
  program: string,
  { port, allowed, message }: { port: number; allowed: readonly string[]; message: string },
): void {
  const script = `#!/bin/sh
is_safe() {
  host=localhost port=6379
  while [ $# -gt 0 ]; do
    case $1 in
      -v|--version|--help|-s) return 0 ;;
      -h) host=$2; shift ;;
      -p) port=$2; shift ;;
      -u) host=\${2#*://}; host=\${host##*@}; host=\${host%%/*}; shift
        case $host in *\\]) ;; *:*) port=\${host##*:}; host=\${host%:*} ;; esac ;;
      --cluster) case " $* " in *[:\\ ]${port}\\ *) return 1 ;; esac; return 0 ;;
      ${VALUE_OPTIONS}) shift ;;
      -*) ;;
      [Pp][Ii][Nn][Gg]) return 0 ;;
      *) break ;;
    esac
    [ $# -gt 0 ] && shift
  done
  for each in ${allowed.map(quoteForSh).join(' ')}; do
    case $each in "$host:$port"|"$host:*") return 0 ;; esac
  done
  [ "$port" != ${port} ]
}
(is_safe "$@") && exec "$(${findNext(program, directory)})" "$@"
echo ${quoteForSh(message)} >&2
exit 1
`;
  writeFileSync(join(directory, program), script, { mode: 0o755 });
}

/** Returns shell code that prints the program which a wrapper hides. */
function findNext(program: string, directory: string): string {
  return `PATH=\${PATH#*${quoteForSh(directory)}:}; command -v ${program}`;
}
