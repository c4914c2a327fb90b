/** Selects the `Trial`, the object that runs a plan and returns its result, for the plan's host. */
import { hosts, isSimulator } from '../hosts/registry.ts';
import type { Plan } from '../plan/index.ts';
import { recordedTrial } from './recorded.ts';
import { simulatedTrial } from './simulated.ts';
import type { Trial } from './trial.ts';

export type { Trial, TrialOptions, TrialRun } from './trial.ts';

export function trialOf({ host, network }: Pick<Plan, 'host' | 'network'>): Trial {
  if (isSimulator(host)) return simulatedTrial;
  return recordedTrial(hosts[host].isDeterministic || network?.lockstep === true);
}
