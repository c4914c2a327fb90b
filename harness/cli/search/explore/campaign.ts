/** Loads and checks everything that `faultline explore` needs before the first seed runs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Journal } from '../../../campaign/folder/journal.ts';
import { readKnownSignatures, type KnownSignatures } from '../../../judge/findings/known.ts';
import type { SearchSpace } from '../../../campaign/space/space.ts';
import { loadSwarmSpace } from '../../../campaign/space/swarm-file.ts';
import { findBuiltInSwarmPlan } from '../../../plan/catalogue/find-plans.ts';
import type { Plan } from '../../../plan/index.ts';
import { selectTrialRunner, type Trial } from '../../../run/plan/trial/index.ts';
import { overridesOf } from '../../options/overrides.ts';
import { withContinueOnViolation } from '../../options/known-option.ts';
import { whyUnwritable } from '../../../views/ci/reporters.ts';
import { checkSharedSeed } from '../../options/shard-option.ts';
import { printError } from '../../output.ts';
import { loadOnBestHost, withLockstepPreferred, type HostedPlan } from '../../options/load-on-host.ts';
import { fileOfPlan } from '../../options/plan-files.ts';
import { DEFAULTS, type ExploreCliOptions } from './options.ts';
import { whyNoTrend } from '../../../views/terminal/campaign/trend-lines.ts';

export interface Campaign extends HostedPlan {
  readonly space: SearchSpace;
  readonly trial: Trial;
  /** Maximum number of seeds across all shards. */
  readonly seeds: number;
  /** Timeout per seed, in ms of wall time. */
  readonly limit: number;
  readonly knownSignatures: KnownSignatures;
  /** The journal of the campaign being resumed, if any. */
  readonly journal: Journal | undefined;
}

/** Returns undefined after printing an error. */
export async function loadCampaign(
  planArgument: string | undefined,
  options: ExploreCliOptions,
): Promise<Campaign | undefined> {
  const problem = whyOptionsConflict(options);
  if (problem !== undefined) return void printError(problem);
  const knownSignatures = knownFindings(options);
  if ('problem' in knownSignatures) return void printError(`--known: ${knownSignatures.problem}`);
  const file =
    (planArgument && findBuiltInSwarmPlan(planArgument)) ||
    fileOfPlan(planArgument, ['explore', 'faultline', 'plan']);
  if (file === undefined) return undefined;
  const set = [...(options.set ?? []), ...(options.coverage === false ? ['explore.coverage=false'] : [])];
  const planOverrides = overridesOf({ ...options, set });
  const overrides = await withLockstepPreferred(
    file,
    options.known === undefined ? planOverrides : withContinueOnViolation(planOverrides),
  );
  const hosted = await loadOnBestHost(file, overrides, (plan, catalogue) => {
    const space = loadSwarmSpace(file, plan, catalogue, overrides, options.variant);
    return 'problem' in space ? space.problem : undefined;
  });
  if (hosted === undefined || !checkSharedSeed([hosted], options.shard)) return undefined;
  const resumed = options.resume
    ? await findUnfinishedCampaign(hosted, options)
    : { plan: hosted.plan, journal: undefined };
  if ('problem' in resumed) return void printError(`--resume: ${resumed.problem}`);
  const { plan } = resumed;
  const space = loadSwarmSpace(file, plan, hosted.catalogue, overrides, options.variant);
  if ('problem' in space) return void printError(`${file}: ${space.problem}`);
  const trial = selectTrialRunner(plan);
  const defaults = DEFAULTS[trial.cost];
  return {
    ...hosted,
    ...resumed,
    ...knownSignatures,
    space,
    trial,
    seeds: options.seeds ?? (options.for === undefined && !options.moments ? defaults.seeds : Infinity),
    limit: options.limit ?? defaults.limit + (trial.cost === 'processes' ? maxRunTime(space) : 0),
  };
}

function whyOptionsConflict({
  queue,
  resume,
  moments,
  loses,
  known,
  updateKnown,
  trend,
  reporter,
}: ExploreCliOptions): string | undefined {
  if (resume && queue === undefined) return '--resume requires --queue';
  if (loses !== undefined && !moments) return '--loses requires --moments';
  if (updateKnown && known === undefined) return '--update-known requires --known FILE';
  return whyUnwritable(reporter) ?? whyNoTrend(trend);
}

function knownFindings({ known, updateKnown }: ExploreCliOptions): ReturnType<typeof readKnownSignatures> {
  return known === undefined || (updateKnown && !existsSync(known))
    ? { knownSignatures: new Set() }
    : readKnownSignatures(known);
}

function maxRunTime({ time }: SearchSpace): number {
  return 'max' in time ? time.max : Math.max(...time);
}

type ResumeResult = { readonly plan: Plan; readonly journal: Journal } | { readonly problem: string };

/** Finds this plan's unfinished campaign for `--resume`. */
async function findUnfinishedCampaign(
  hostedPlan: HostedPlan,
  options: ExploreCliOptions,
): Promise<ResumeResult> {
  const parent = join(options.out, hostedPlan.plan.name);
  const journal = Journal.openUnfinished(parent);
  if (journal === undefined) return { problem: `${parent} has no unfinished campaign` };
  // If no seed was given, reuse the random one that the campaign started with.
  const plan = hostedPlan.isSeedDrawn ? { ...hostedPlan.plan, seed: journal.head.seed } : hostedPlan.plan;
  const { campaignMismatch } = await import('./journal-head.ts');
  const other = campaignMismatch(journal, plan, options);
  if (other === undefined) return { plan, journal };
  return {
    problem: `${journal.folder} belongs to a different campaign: ${other}. Omit --resume to start a new one`,
  };
}
