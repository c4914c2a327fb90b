/** Resolves the system that a plan names or describes. */
import type { SystemTraits } from '../../systems/contract.ts';
import { systemNamed } from '../hosts/system.ts';
import { describedSystem, type Described } from './described.ts';
import { maelstromSystem } from './maelstrom/system.ts';
import { withPlanSql } from './sql-client.ts';

/** Rejects with `Unprepared`, as `systemNamed` does. */
export async function systemOf({
  name,
  described,
}: {
  readonly name: string;
  readonly described?: Described;
}): Promise<SystemTraits> {
  if (described === undefined) return systemNamed(name);
  if (described.protocol === 'maelstrom') return maelstromSystem(described);
  return withPlanSql(describedSystem(described), described);
}
