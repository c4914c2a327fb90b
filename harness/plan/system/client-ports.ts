/** Applies `client.port` and `client.sentinels`, which tell a built-in client and its probes where the servers listen. */
import type { NodeId } from '../../../systems/contract.ts';
import type { NodesByKind, ProgramSystem } from '../../../systems/program.ts';
import { SENTINEL_PORT } from '../../../systems/programs/redis-sentinel/route.ts';
import type { ClientFields } from './fields/fields.ts';
import { dialectOf } from './sql-client.ts';

/** Returns the port on which `node` serves what it would serve on `defaultPort` by default. */
export type PortResolver = (node: NodeId, defaultPort: number) => number;

export function portResolver(
  { attach }: Pick<ProgramSystem, 'attach'>,
  client: ClientFields | undefined,
  kinds: NodesByKind,
): PortResolver {
  const usualPorts = [...(attach?.ports ?? []), dialectOf(client)?.login.port];
  return (node, defaultPort) => {
    const configuredPort = usualPorts.includes(defaultPort)
      ? client?.port
      : defaultPort === SENTINEL_PORT
        ? client?.sentinels?.port
        : undefined;
    if (typeof configuredPort !== 'object') return configuredPort ?? defaultPort;
    const ports = new Map(Object.entries(configuredPort));
    const kind = Object.keys(kinds).find((name) => kinds[name]!.includes(node));
    return ports.get(node) ?? ports.get(kind ?? node) ?? defaultPort;
  };
}
