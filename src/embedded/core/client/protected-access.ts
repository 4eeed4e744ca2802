/** Decides which clients are allowed by settings such as `enable-debug-command` (yes, no or local). */
import type { AccessLevel } from '../parameter/config.ts';
import type { Session } from './session.ts';

/** Matches the addresses of local clients: in-process, Unix socket (shown with port 0) and loopback. */
const LOCAL_ADDRESS_PATTERN = /^$|^in-process$|:0$|^(127(\.\d+){3}|\[(::1|::ffff:127\.0\.0\.1)\]):/i;

export function isAccessAllowed(level: AccessLevel, session: Session): boolean {
  return level === 'yes' || (level === 'local' && LOCAL_ADDRESS_PATTERN.test(session.peer.describe().addr));
}
