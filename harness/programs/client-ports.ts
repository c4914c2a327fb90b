/** Applies `client.port` and `client.sentinels`, which tell a built-in client and its probes where the servers listen. */
import type { NodeId } from '../../systems/contract.ts';
import type { NodesByKind, ProgramSystem } from '../../systems/program.ts';
import { SENTINEL_PORT } from '../../systems/programs/redis-sentinel/route.ts';
import type { ClientFields } from './fields.ts';
import { dialectOf } from './sql-client.ts';

/** Returns the port on which `node` serves what it would serve on `usual` by default. */
export type PortOf = (node: NodeId, usual: number) => number;

export function portResolver(
  { attach }: Pick<ProgramSystem, 'attach'>,
  client: ClientFields | undefined,
  kinds: NodesByKind,
): PortOf {
  const usualPorts = [...(attach?.ports ?? []), dialectOf(client)?.login.port];
  return (node, usual) => {
    const given = usualPorts.includes(usual)
      ? client?.port
      : usual === SENTINEL_PORT
        ? client?.sentinels?.port
        : undefined;
    if (typeof given !== 'object') return given ?? usual;
    const ports = new Map(Object.entries(given));
    const kind = Object.keys(kinds).find((name) => kinds[name]!.includes(node));
    return ports.get(node) ?? ports.get(kind ?? node) ?? usual;
  };
}
