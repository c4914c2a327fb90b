/** Defaults of the `explore` section for external programs, whose runs cost seconds and whose timeouts are long. */
import type { FaultName } from '../../nemesis/faults.ts';
import { faultDefinitions } from '../faults/index.ts';
import type { HostEntry, SystemEntry } from '../fields/catalogue.ts';
import type { Exploration, Plan } from '../plan/index.ts';

/** Operations per second. A higher rate makes a run slower without reaching more states. */
const RATE = { min: 10, max: 50 };
/** Faults that a durable, replicated server is expected to survive. */
const SERVER_FAULTS: readonly FaultName[] = ['partition', 'pause', 'crash', 'power-loss', 'shutdown'];
/** Maelstrom nodes keep their state in memory, so they are not expected to survive a crash. */
const MAELSTROM_FAULTS: readonly FaultName[] = ['partition'];

/** Returns the plan's `explore` section with the defaults for programs. Without `faults`, the plan's own are kept. */
export function programDefaults(plan: Plan, system: SystemEntry, host: HostEntry): Exploration {
  const faults = defaultFaults(plan, system).filter((name) => host.available && host.faults.includes(name));
  return {
    nodes: [plan.system.nodes],
    rate: RATE,
    opTimeout: [plan.workload.opTimeout],
    lanes: [1, 2, 3, 4],
    ...(faults.length > 0 && { faults }),
    ...plan.explore,
  };
}

/**
 * A plan's own faults show what the program is meant to survive, so only faults of the same types are generated. No
 * faults are generated for a plan with a schedule, a trigger or an action, which depends on the order of its faults.
 */
function defaultFaults({ nemesis, schedule }: Plan, { protocol }: SystemEntry): readonly FaultName[] {
  const isScripted = nemesis.some(
    ({ fault, timing }) =>
      faultDefinitions[fault].exploration.isNeverDrawn === true ||
      (timing.kind !== 'clock' && timing.kind !== 'always'),
  );
  if (schedule !== undefined || isScripted) return [];
  if (nemesis.length > 0) return [...new Set(nemesis.map(({ fault }) => fault))];
  return protocol === undefined ? SERVER_FAULTS : MAELSTROM_FAULTS;
}
