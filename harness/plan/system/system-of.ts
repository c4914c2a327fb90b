/** Resolves the system that a plan names, extends or describes. */
import type { SystemTraits } from '../../../systems/contract.ts';
import { isProgram } from '../../../systems/program.ts';
import type { LaunchSpecs } from './compose/launches.ts';
import type { Layout } from '../../hosts/topology.ts';
import type { Destination } from '../../hosts/javascript/user-system.ts';
import { loadSystem } from '../../hosts/system.ts';
import { withoutServerHooks, withKeyPrefix } from './attached.ts';
import { withDestinations } from './clients/destinations.ts';
import { containerizeSystem } from './contained.ts';
import { createSystemFromSpec, type ProgramSpec } from './described.ts';
import { extendedSystem, type PlanProgramFields } from './extended.ts';
import { maelstromSystem } from './maelstrom/system.ts';
import { applyPlanSqlSettings } from './sql-client.ts';

interface NamedSystem {
  readonly name: string;
  readonly described?: ProgramSpec;
  readonly extension?: PlanProgramFields;
  readonly args?: readonly string[];
  readonly layout?: Layout;
  readonly launches?: LaunchSpecs;
}

/** Returns the plan's system. Rejects with `SetupError` if it cannot be loaded. */
export async function loadPlanSystem(
  namedSystem: NamedSystem,
  destination: Destination = 'unknown',
): Promise<SystemTraits> {
  const base = await systemWithPlanFields(namedSystem, destination);
  const fields = namedSystem.described ?? namedSystem.extension;
  const system = isProgram(base) ? withDestinations(base, fields?.client) : base;
  if (fields?.at !== undefined && isProgram(system)) return withKeyPrefix(system, fields);
  const count = namedSystem.layout?.kinds?.flatMap(({ nodes }) => nodes).length;
  // The kinds determine the number of nodes, so exploration and shrinking must not vary it.
  return count === undefined ? system : { ...system, nodes: { default: count, min: count, max: count } };
}

async function systemWithPlanFields(
  { name, described, extension, args, launches }: NamedSystem,
  destination: Destination,
): Promise<SystemTraits> {
  if (described !== undefined)
    return described.protocol !== undefined
      ? maelstromSystem(described)
      : applyPlanSqlSettings(createSystemFromSpec(described, args, launches), described);
  const namedSystem = await loadSystem(name, { destination });
  if (!isProgram(namedSystem) || (extension ?? args) === undefined) return namedSystem;
  const fields = { folder: process.cwd(), ...extension, args };
  const system =
    extension?.at === undefined
      ? containerizeSystem(namedSystem, fields, launches, false)
      : withoutServerHooks(namedSystem);
  return extendedSystem(extension ? applyPlanSqlSettings(system, extension) : system, fields);
}
