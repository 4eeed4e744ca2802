/**
 * Checks that nothing is listening on the chosen ports, by trying to connect. A successful bind wouldn't prove that:
 * `localhost` may resolve to `::1`, and macOS lets a process bind 127.0.0.1 while another listens on all interfaces.
 * The tests would then reach the other server.
 */
import { connect } from 'node:net';

const LOOPBACK_HOSTS = ['127.0.0.1', '::1'];
const PROBE_TIMEOUT_MS = 1_000;
const MAX_PORT = 65_535;

/** @throws Error that names the first port that can't be used */
export async function checkPortsAreFree(ports: readonly number[]): Promise<void> {
  for (const [index, port] of ports.entries()) {
    if (port > MAX_PORT) throw new Error(`Port ${port} is out of range. Choose a lower first port.`);
    if (ports.indexOf(port) < index)
      throw new Error(`Two servers would use port ${port}. Choose other ports.`);
    if (await isPortInUse(port))
      throw new Error(
        `Port ${port} is already in use, so the command was not run. Stop the server that listens there, or choose another port. If your tests run on Node, --redirect works without that port.`,
      );
  }
}

export async function isPortInUse(port: number): Promise<boolean> {
  const answers = await Promise.all(LOOPBACK_HOSTS.map((host) => acceptsConnections(host, port)));
  return answers.includes(true);
}

function acceptsConnections(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: PROBE_TIMEOUT_MS });
    const finish = (accepted: boolean) => (): void => {
      socket.destroy();
      resolve(accepted);
    };
    socket.on('connect', finish(true)).on('error', finish(false)).on('timeout', finish(false));
  });
}
