/** Loads a plan for a command that chooses the host itself, without blaming a `--host` option that the user did not give. */
import { loadCatalogue, loadPlan, runsPrograms, type Overrides } from '../../plan/index.ts';
import { shellWord } from '../../words/shell-words.ts';
import { complain } from '../output.ts';
import { loadPlans, type Loaded } from './plans.ts';

/** Returns undefined after printing why `command` cannot use the plan. */
export async function loadOnHost(
  file: string,
  overrides: Overrides,
  host: 'sim' | 'process',
  command: 'explore' | 'shrink' | 'repeat',
): Promise<Loaded | undefined> {
  const forced = { ...overrides, host };
  const result = loadPlan(file, forced, await loadCatalogue([file], forced));
  const isHostWrong = 'problems' in result && result.problems.some(({ path }) => path === 'host');
  if (!isHostWrong || overrides.host !== undefined) return loadPlans([file], forced);
  const plan = (await loadPlans([file], overrides))?.plans[0]?.plan;
  if (plan === undefined) return undefined;
  if (!runsPrograms(plan.host) && plan.host !== 'stdio') return loadPlans([file], forced);
  const path = shellWord(file);
  const instead = {
    explore: `to try many seeds in real time: faultline run ${path} --repeat 20`,
    shrink: `to see whether a smaller run still fails, try for example: faultline run ${path} --set workload.clients=2`,
    repeat: 'to repeat the operations and faults of a run: faultline replay RUN',
  };
  complain(
    `${command} needs a system that can be simulated, but ${file} runs real programs on host ${plan.host}; ${instead[command]}`,
  );
  return undefined;
}
