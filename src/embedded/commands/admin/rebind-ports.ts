/** CONFIG SET port, tls-port and bind, which rebind the server's listening sockets while clients stay connected. */
import type { Parameter } from '../../core/parameter/parameter.ts';
import type { ParameterValue } from '../../core/parameter/parameter-type.ts';
import { CANNOT_LISTEN, type PortName, type PortRebinders } from '../../core/port/port-rebinders.ts';
import type { Server } from '../../core/run/server.ts';

const CANNOT_BIND = 'Failed to bind to specified addresses.';
const PORT_NAMES = ['port', 'tls-port'] as const satisfies readonly PortName[];

type Assignments = ReadonlyMap<Pick<Parameter, 'name'>, ParameterValue>;

/**
 * The ports that must be rebound. Each maps to the name of the parameter whose change requires the rebinding, for use
 * in an error message.
 */
export type PortRebinds = ReadonlyMap<PortName, string>;

export interface RebindFailure {
  readonly parameterName: string;
  readonly message: string;
}

/** Whether the server can apply this parameter at runtime by rebinding a port. */
export function canRebind(listening: PortRebinders, name: string): boolean {
  return name === 'bind'
    ? PORT_NAMES.some((port) => listening[port] !== undefined)
    : listening[name as PortName] !== undefined;
}

/** Returns the ports that these assignments require rebinding. `bind` affects both ports. */
export function requiredPortRebinds({ config, listening }: Server, assignments: Assignments): PortRebinds {
  const moves = new Map<PortName, string>();
  for (const [{ name }, value] of assignments) {
    if (name !== 'bind' && name !== 'port' && name !== 'tls-port') continue;
    if (value === config[name]) continue;
    for (const port of PORT_NAMES.filter((each) => name === 'bind' || name === each))
      if (listening[port] !== undefined && !moves.has(port)) moves.set(port, name);
  }
  return moves;
}

/**
 * Rebinds ports to match the configuration. If one fails, the ports that were already rebound are restored to `before`.
 */
export async function rebindPorts(
  { config, listening }: Server,
  rebinds: PortRebinds,
  before: Pick<Server['config'], PortName | 'bind'>,
): Promise<RebindFailure | undefined> {
  const move = (name: PortName, to: typeof before): Promise<string | undefined> | undefined =>
    listening[name]?.(
      to[name],
      to.bind.split(' ').filter((host) => host !== ''),
    );
  const moved: PortName[] = [];
  for (const [name, parameterName] of rebinds) {
    const text = await move(name, config);
    if (text === undefined) {
      moved.push(name);
      continue;
    }
    for (const each of moved) await move(each, before);
    return {
      parameterName,
      message: parameterName === 'bind' && text === CANNOT_LISTEN ? CANNOT_BIND : text,
    };
  }
  return undefined;
}
