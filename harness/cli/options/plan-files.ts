/** Finds and loads the plans given on the command line, reporting all their errors together. */
import { chalkStderr } from 'chalk';
import {
  findPlans,
  formatProblems,
  loadCatalogue,
  loadPlan,
  subfoldersLeftOut,
  type Catalogue,
  type Overrides,
  type Plan,
} from '../../plan/index.ts';
import { printError, stderr } from '../output.ts';

export interface LoadedPlan {
  readonly file: string;
  readonly plan: Plan;
  /** True if no seed was given and a random one was chosen. */
  readonly isSeedDrawn?: boolean;
  /** Why the plan has not got the usual host for its system. */
  readonly whyHost?: string | undefined;
}

export interface LoadedPlans {
  readonly plans: readonly LoadedPlan[];
  readonly catalogue: Catalogue;
}

/** The default plan file names, without extension. */
const DEFAULT_PLAN_NAMES = ['faultline', 'plan'];

/** Returns the plan files, or prints an error and returns undefined if there are none. */
export function filesOfPlans(
  planArguments: readonly string[],
  defaultNames = DEFAULT_PLAN_NAMES,
): readonly string[] | undefined {
  const files = findPlans(planArguments, defaultNames);
  const leftOut = subfoldersLeftOut(planArguments, files);
  if (leftOut.length > 0)
    stderr.line(`left out the plans in ${leftOut.join(', ')}; name a subfolder to include it`);
  if (files.length > 0) return files;
  const names = defaultNames.map((name) => `${name}.yaml`).join(', ');
  printError(
    `no plan here: looked for ${names} and plans/. Try "faultline run raft-kv" for a built-in plan, "faultline list plans" to list them, or "faultline init demo" to create one`,
  );
  return undefined;
}

/** Like `filesOfPlans`, for commands that take exactly one plan. */
export function fileOfPlan(
  planArgument: string | undefined,
  defaultNames = DEFAULT_PLAN_NAMES,
): string | undefined {
  const files = filesOfPlans(planArgument === undefined ? [] : [planArgument], defaultNames);
  if (files === undefined || files.length === 1) return files?.[0];
  const examples = files.slice(0, 3).join(', ');
  printError(
    `this command takes one plan, but there are ${files.length}: name one of ${examples}${files.length > 3 ? ', …' : ''}`,
  );
  return undefined;
}

/** Loads all plans. If any is invalid, prints the errors and returns undefined. */
export async function loadPlans(
  files: readonly string[],
  overrides: Overrides,
  { explainsHost = true } = {},
): Promise<LoadedPlans | undefined> {
  const catalogue = await loadCatalogue(files, overrides, { willRun: true });
  const loaded = files.map((file) => ({ file, result: loadPlan(file, overrides, catalogue) }));
  const problems = loaded.flatMap(({ result }) => ('problems' in result ? result.problems : []));
  if (problems.length > 0) {
    stderr.block(formatProblems(problems, chalkStderr));
    return undefined;
  }
  const plans = loaded.flatMap(({ file, result }) => {
    if (!('plan' in result)) return [];
    if (explainsHost && result.whyHost !== undefined) stderr.line(`${file}: ${result.whyHost}`);
    if (result.remark !== undefined) stderr.line(`${file}: ${result.remark}`);
    return [{ file, plan: result.plan, isSeedDrawn: result.isSeedDrawn === true, whyHost: result.whyHost }];
  });
  return { plans, catalogue };
}
