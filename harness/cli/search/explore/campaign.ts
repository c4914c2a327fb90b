/** Loads and checks everything that `faultline explore` needs before the first seed runs. */
import { join } from 'node:path';
import { reportMissingIsolation } from '../../../../platform/sandbox/isolation.ts';
import { findStart } from '../../../campaign/folder/start.ts';
import type { Exploration } from '../../../campaign/plans/exploration.ts';
import { explorationIdentity } from '../../../campaign/plans/identity.ts';
import { MAX_TIME_SCALE } from '../../../campaign/search/pace.ts';
import type { SearchSpace } from '../../../campaign/space/space.ts';
import { describeLimits } from '../../../campaign/space/fault-limits.ts';
import { loadSwarmSpace } from '../../../campaign/space/swarm-file.ts';
import { hosts } from '../../../hosts/registry.ts';
import { findBuiltInSwarmPlan } from '../../../plan/catalogue/find-plans.ts';
import { simulatesOwnCode } from '../../../run/plan/source/own-code.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { overridesOf } from '../../options/overrides.ts';
import { readKnownOption, withContinueOnViolation } from '../../options/known-option.ts';
import { whyUnwritable } from '../../../views/ci/reporters.ts';
import { checkSharedSeed } from '../../options/shard-option.ts';
import { printError, stderr } from '../../output.ts';
import { loadOnBestHost, withLockstepPreferred, type HostedPlan } from '../../options/load-on-host.ts';
import { fileOfPlan } from '../../options/plan-files.ts';
import { DEFAULTS, type ExploreCliOptions } from './options.ts';
import { whyNoTrend } from '../../../views/terminal/campaign/trend-lines.ts';
import { MAX_CHURN_STRETCH } from '../../../campaign/space/scenarios/table.ts';
import { LONG_OUTAGES_MS } from '../../../campaign/space/scenarios/timed.ts';
import { createBusyLoopPredictor, type BusyLoopPredictor } from '../../../campaign/space/spinning.ts';
import { lackedFaults, neededFaults } from '../../../plan/needed-faults.ts';
import { experimentOf } from '../../../plan/experiment-kind.ts';

/** Returns undefined after printing an error. */
export async function loadCampaign(
  planArgument: string | undefined,
  options: ExploreCliOptions,
): Promise<(Exploration & HostedPlan) | undefined> {
  const problem = whyOptionsConflict(options);
  if (problem !== undefined) return void printError(problem);
  const knownSignatures = readKnownOption(options);
  if ('problem' in knownSignatures) return void printError(knownSignatures.problem);
  const file =
    (planArgument && findBuiltInSwarmPlan(planArgument)) ||
    fileOfPlan(planArgument, ['explore', 'faultline', 'plan']);
  if (file === undefined) return undefined;
  const set = [
    ...(options.set ?? []),
    ...(options.coverage === undefined ? [] : [`explore.coverage=${options.coverage}`]),
  ];
  const planOverrides = overridesOf({ ...options, set });
  const overrides = await withLockstepPreferred(
    file,
    options.known === undefined ? planOverrides : withContinueOnViolation(planOverrides),
  );
  const hosted = await loadOnBestHost(file, overrides, (plan, catalogue) => {
    const space = loadSwarmSpace(file, plan, catalogue, overrides, options.variant);
    return 'problem' in space ? space.problem : undefined;
  });
  if (hosted === undefined) return undefined;
  const { name, seed } = hosted.plan;
  const start = findStart({
    command: 'explore',
    subject: name,
    parent: join(options.out, name),
    identity: await explorationIdentity(hosted.plan, options),
    seed: options.seed === undefined ? undefined : seed,
    resume: options.resume,
    from: options.from,
  });
  if ('problem' in start) return void printError(start.problem);
  if (start.firstSeed === undefined && !checkSharedSeed([hosted], options.shard)) return undefined;
  const plan = { ...hosted.plan, seed: start.firstSeed ?? seed };
  const space = loadSwarmSpace(
    file,
    plan,
    hosted.catalogue,
    overrides,
    options.variant,
    await unrunnablePlans(hosted),
  );
  if ('problem' in space) return void printError(`${file}: ${space.problem}`);
  if (space.omittedVariants?.length)
    stderr.line(
      `variants that do not fit these options and are left out: ${space.omittedVariants.join(', ')}`,
    );
  if (space.isProgram && space.faults !== undefined && space.limits !== undefined && !options.moments)
    stderr.line(describeLimits(space.limits));
  const isTraced = hosts[plan.host].runs === 'programs' && hosts[plan.host].isDeterministic;
  if (isTraced) reportMissingIsolation((note) => stderr.line(note));
  if (options.coverage === true && !isTraced && !simulatesOwnCode(plan))
    return void printError(
      '--coverage needs a system of your own on the host sim, or a program on the host lockstep',
    );
  const trial = selectTrialRunner(plan);
  const defaults = DEFAULTS[trial.cost];
  return {
    ...hosted,
    plan,
    start,
    ...knownSignatures,
    space,
    trial,
    seeds: options.seeds ?? (options.for === undefined && !options.moments ? defaults.seeds : Infinity),
    limit:
      options.limit ??
      (trial.cost === 'processes'
        ? defaults.limit + maxRunTime(space)
        : (experimentOf(plan).isTimed ? defaults : DEFAULTS.requests).limit),
  };
}

/** A program that spins needs a host in real time. Returns undefined if this machine has one, or if every seed would spin. */
async function unrunnablePlans({
  plan,
  catalogue,
  fallback,
}: HostedPlan): Promise<BusyLoopPredictor | undefined> {
  const other = fallback && catalogue.hosts[fallback];
  const canFallBack =
    other?.available === true &&
    other.lacks === undefined &&
    lackedFaults(neededFaults(plan), other).length === 0;
  if (!hosts[plan.host].isDeterministic || canFallBack) return undefined;
  const whySpins = await createBusyLoopPredictor(plan);
  return whySpins(plan) === undefined ? whySpins : undefined;
}

function whyOptionsConflict({ moments, loses, trend, reporter }: ExploreCliOptions): string | undefined {
  if (loses !== undefined && !moments) return '--loses requires --moments';
  return whyUnwritable(reporter) ?? whyNoTrend(trend);
}

function maxRunTime({ time, isTimeFree }: SearchSpace): number {
  const longest = 'max' in time ? time.max : Math.max(...time);
  if (isTimeFree !== true) return longest;
  const full = MAX_TIME_SCALE * longest;
  return Math.max(MAX_CHURN_STRETCH * full, full + Math.max(...LONG_OUTAGES_MS));
}
