/** Selects the `Trial`, the object that runs a plan and returns its result, for the plan's host. */
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { Plan } from '../../../plan/index.ts';
import { recordedTrial } from './recorded.ts';
import { simulatedTrial } from './simulated.ts';
import type { Trial } from './trial.ts';

export type { Trial, TrialOptions, TrialRun } from './trial.ts';

export function selectTrialRunner(plan: Pick<Plan, 'host' | 'network'>): Trial {
  const { cost, isDeterministic } = resolveExecutionMode(plan);
  return cost === 'thread' ? simulatedTrial : recordedTrial(isDeterministic);
}
