/**
 * Formats a log line as redis-server does, for programs that read its log: `pid:M 23 Nov 2026 10:00:00.000 *
 * message`.
 */
import type { LogLevel, LogLine } from '../../embedded/core/parameter/log.ts';

const SYMBOL_BY_LEVEL: Readonly<Record<LogLevel, string>> = {
  debug: '.',
  verbose: '-',
  notice: '*',
  warning: '#',
};

export function formatLogLine({ level, message }: LogLine, at: Date): string {
  const [, month = '', day = '', year = ''] = at.toDateString().split(' ');
  const time = at.toTimeString().slice(0, 8);
  const ms = String(at.getMilliseconds()).padStart(3, '0');
  return `${process.pid}:M ${day} ${month} ${year} ${time}.${ms} ${SYMBOL_BY_LEVEL[level]} ${message}`;
}
