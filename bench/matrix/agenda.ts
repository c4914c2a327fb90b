/**
 * Lists what the matrix must find: every seeded bug of every system, both with the bug's own plan and with a swarm (an
 * exploration that only has the bug enabled).
 *
 * A bug's own plan is `plans/bugs/<system>/<bug>.yaml`. Its swarm is that plan if it has an `explore` section,
 * otherwise the plan in `plans/explore` whose `explore.finds` names the bug, otherwise `plans/explore/<system>.yaml`.
 */
import { runsPrograms } from '../../harness/hosts/registry.ts';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  formatProblems,
  loadPlan,
  type Catalogue,
  type HostName,
  type Plan,
} from '../../harness/plan/index.ts';
import { bugPlan } from '../../harness/plan/catalogue/bug-plans.ts';

export interface BugTarget {
  readonly system: string;
  readonly bug: string;
  /** Paths of the bug's own plan and its swarm plan. Undefined if the plan does not exist. */
  readonly ownPlan: string | undefined;
  readonly swarmPlan: string | undefined;
  /** The host of the bug's own plan. */
  readonly host: HostName | undefined;
  /** The signatures that the bug's own plan lists in `expect`, such as `availability: outage`. Undefined for `expect: invalid`. */
  readonly expectedFindings?: readonly string[] | undefined;
}

/** An exploration plan for a correct system, with no bug enabled. */
export interface Swarm {
  readonly system: string;
  readonly file: string;
}

export interface MatrixTargets {
  readonly targets: readonly BugTarget[];
  readonly swarms: readonly Swarm[];
}

/** Thrown if a plan is missing or invalid. */
export class BadPlan extends Error {
  override readonly name = 'BadPlan';
}

/** Lists the bugs and exploration plans below `plans`. Throws `BadPlan` if a plan is missing or invalid. */
export function listMatrixTargets(plans: string, catalogue: Catalogue): MatrixTargets {
  const explored = readSwarmFiles(join(plans, 'explore'), catalogue).filter(
    ({ plan }) => !runsPrograms(plan.host),
  );
  const aims = Object.entries(catalogue.systems).flatMap(([system, { bugs }]) =>
    Object.keys(bugs).map((bug): BugTarget => {
      const ownPlan = bugPlan(system, bug, plans);
      const plan = ownPlan === undefined ? undefined : readPlanFile(ownPlan, catalogue);
      const swarm = plan?.explore ? ownPlan : findSwarmPlanForBug(system, bug, explored, plans);
      const { host, expectedFindings } = plan ?? {};
      return { system, bug, ownPlan, swarmPlan: swarm, host, expectedFindings };
    }),
  );
  const correct = explored.filter(({ plan }) => plan.expect === 'valid' && plan.system.bugs.length === 0);
  return { targets: aims, swarms: correct.map(({ file, plan }) => ({ file, system: plan.system.name })) };
}

interface SwarmFile {
  readonly file: string;
  readonly plan: Plan;
}

function readSwarmFiles(folder: string, catalogue: Catalogue): readonly SwarmFile[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  return names.sort().map((name) => {
    const file = join(folder, name);
    return { file, plan: readPlanFile(file, catalogue) };
  });
}

function findSwarmPlanForBug(
  system: string,
  bug: string,
  swarmFiles: readonly SwarmFile[],
  plans: string,
): string | undefined {
  const ofSystem = swarmFiles.filter(({ plan }) => plan.system.name === system);
  const dedicatedSwarm = ofSystem.find(({ plan }) => plan.explore?.finds?.includes(bug));
  const defaultSwarm = ofSystem.find(({ file }) => file === join(plans, 'explore', `${system}.yaml`));
  return (dedicatedSwarm ?? defaultSwarm)?.file;
}

export function readPlanFile(file: string, catalogue: Catalogue): Plan {
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new BadPlan(formatProblems(loaded.problems));
  return loaded.plan;
}
