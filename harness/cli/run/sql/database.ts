/** Resolves the database that a command names, and performs a task on it. */
import { chalkStderr } from 'chalk';
import { systems } from '../../../../systems/index.ts';
import { isSqlSystem } from '../../../../systems/programs/sql/system.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { hosts } from '../../../hosts/registry.ts';
import { findPlans, formatProblems, loadCatalogue, resolvePlan, type Plan } from '../../../plan/index.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import { runSqlTask, type TaskOutcome } from '../../../run/plan/sql-task.ts';
import type { SqlResults, SqlTask } from '../../../run/sql/task.ts';
import { findRunFolder } from '../../../store/run-folder.ts';
import { listenForInterruption } from '../../interruption.ts';
import { overridesOf, type OverrideOptions } from '../../options/overrides.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';
import { stderr } from '../../output.ts';
import { loadPlans } from '../../options/plan-files.ts';

export interface SqlCliOptions extends OverrideOptions, VerboseOptions {
  readonly json?: boolean;
}

/** Returns undefined after printing the plan's errors. */
export async function planOfDatabase(name: string, options: OverrideOptions): Promise<Plan | undefined> {
  const plan = await (Object.hasOwn(systems, name)
    ? builtInPlan(name, options)
    : planFromFile(name, options));
  const { machines } = plan?.system.described ?? plan?.system.extension ?? {};
  if (machines !== undefined && findRunFolder(name) !== undefined)
    throw new SetupError(
      `the plan of ${name} logs in to other machines; read its plan.yaml, and pass that file instead`,
    );
  if (plan === undefined || isSqlSystem(await loadPlanSystem(plan.system))) return plan;
  throw new SetupError(
    `${name} has no SQL client; expected postgres, mysql, galera, or a plan with \`client: { sql: … }\``,
  );
}

async function builtInPlan(name: string, options: OverrideOptions): Promise<Plan | undefined> {
  const { system } = await systems[name]!();
  if (!isSqlSystem(system))
    throw new SetupError(`${name} is not an SQL database; expected postgres, mysql or galera`);
  const source = {
    file: `${name}.yaml`,
    text: `system: { name: ${name}, nodes: 1 }\nworkload: { name: list-append }`,
  };
  const overrides = overridesOf(options);
  const resolved = resolvePlan(source.text, source.file, overrides, await loadCatalogue([source], overrides));
  if ('plan' in resolved) return resolved.plan;
  stderr.block(formatProblems(resolved.problems, chalkStderr));
  return undefined;
}

async function planFromFile(path: string, options: OverrideOptions): Promise<Plan | undefined> {
  const file = findRunFolder(path)?.plan ?? findPlans([path], [])[0]!;
  const loaded = await loadPlans([file], overridesOf(options));
  if (loaded === undefined) return undefined;
  const { plan } = loaded.plans[0]!;
  // SQL scripts run in real time, so replace a deterministic host.
  if (!hosts[plan.host].isDeterministic) return plan;
  return { ...plan, host: loaded.catalogue.hosts['netns']?.available ? 'netns' : 'proxies' };
}

/** Runs the task on the database. The result is undefined after Ctrl-C. */
export async function runTaskOnDatabase<Task extends SqlTask>(
  plan: Plan,
  task: Task,
): Promise<TaskOutcome<SqlResults[Task['kind']]>> {
  const interrupt = listenForInterruption(stderr.line);
  try {
    const outcome = await runSqlTask(plan, task, interrupt.signal);
    return interrupt.signal.aborted ? { ...outcome, result: undefined } : outcome;
  } finally {
    interrupt.dispose();
  }
}
