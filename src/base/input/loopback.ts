/** Recognises the addresses of this machine. */

/** Whether an address or a host name always means this machine. It may have the `-` that `bind` allows. */
export function isLoopback(host: string): boolean {
  return /^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(host);
}
