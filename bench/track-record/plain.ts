/** Measures the rows of a plain plan in CPU time: this build, a baseline, the ablation and the control. */
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runCampaign, type Campaign } from './campaign.ts';
import type { Options } from './options.ts';
import type { PlainPlan } from './plain-rows.ts';
import { installRelease, type Release } from './releases.ts';
import { ROOT } from './search.ts';
import { formatDetectionTimes, type MeasuredRow } from './table.ts';

const CONTROL_SEEDS = 60;
/** Keeps the seeds of different campaigns apart. */
const CAMPAIGN_SEED_STRIDE = 1000;

/** The columns of the ablation, with the options of `explore` that turn a mechanism off. */
const ABLATION_COLUMNS = {
  'no dense faults': ['--set', 'explore.dense=false'],
  'no holds': ['--no-holds'],
};
const MUTATORS = ['vary', 'at-file-operation', 'at-unsynced-file', 'at-send', 'failover'];

export async function measurePlainPlan(
  plainPlan: PlainPlan,
  options: Options,
): Promise<readonly MeasuredRow[]> {
  const { rows, control } = plainPlan;
  const first = options.seed ?? randomInt(2 ** 30);
  const run = async (
    column: string,
    count: number,
    { release = plainPlan as Release, build = ROOT, args = [] as readonly string[], withoutMutator = '' },
  ): Promise<readonly Campaign[]> => {
    const bin = await installRelease(plainPlan.package, release, options.releases);
    const plan = resolvePlanForRelease(plainPlan, release, build === ROOT, options);
    const campaigns: Campaign[] = [];
    for (let seed = first; campaigns.length < count; seed += CAMPAIGN_SEED_STRIDE) {
      const resultsFolder = resolve(
        options.out,
        `${plainPlan.plan}-${plainPlan.release}-${column.replaceAll(' ', '-')}-${seed}`,
      );
      const budget = 60 * (options.budget ?? plainPlan.budget);
      const symptoms = rows.map(({ symptom }) => symptom);
      console.error(
        `${plainPlan.plan} ${release.release}, ${column}: see ${join(resultsFolder, 'output.log')}`,
      );
      campaigns.push(
        await runCampaign(
          {
            build,
            args: [plan, ...bin, '--seed', String(seed), ...args],
            budget,
            withoutMutator,
            outputFolder: resultsFolder,
          },
          symptoms,
        ),
      );
    }
    return campaigns;
  };
  const withDefaults = await run('defaults', options.campaigns, {});
  const others = new Map<string, readonly Campaign[]>();
  if (options.baseline !== undefined)
    others.set('baseline', await run('baseline', options.campaigns, { build: resolve(options.baseline) }));
  for (const [column, args] of options.ablation ? Object.entries(ABLATION_COLUMNS) : [])
    others.set(column, await run(column, options.campaigns, { args }));
  if (options.steering)
    others.set('no steering', await run('no steering', options.campaigns, { args: ['--no-steer'] }));
  for (const name of options.steering ? MUTATORS : [])
    others.set(`no ${name}`, await run(`no ${name}`, options.campaigns, { withoutMutator: name }));
  for (const [column, campaigns] of [['defaults', withDefaults] as const, ...others]) {
    const counts = campaigns.map(({ cpuSecondsBySymptom }) => cpuSecondsBySymptom.size);
    console.log(`${plainPlan.plan}, ${column}: ${counts.join(', ')} of ${rows.length} bugs`);
  }
  const [fixed] =
    control && options.control
      ? await run('control', 1, { release: control, args: ['--seeds', String(CONTROL_SEEDS)] })
      : [];
  return rows.map(({ name, title, source, symptom }) => ({
    name,
    cells: {
      bug: `[${title}](${source})`,
      release: plainPlan.release,
      'CPU time': formatDetectionTimes(withDefaults, symptom),
      ...Object.fromEntries(
        [...others].map(([column, campaigns]) => [column, formatDetectionTimes(campaigns, symptom)]),
      ),
      ...(fixed && {
        control: `${control!.release}: ${fixed.cpuSecondsBySymptom.has(symptom) ? 'found' : 'none'} in ${fixed.seeds} seeds`,
      }),
    },
    hasPassed:
      2 * withDefaults.filter(({ cpuSecondsBySymptom }) => cpuSecondsBySymptom.has(symptom)).length >
        withDefaults.length && fixed?.cpuSecondsBySymptom.has(symptom) !== true,
  }));
}

/** A baseline may not know all fields of a library's plan, and then gets `PLAN-RELEASE.baseline.yaml`. */
function resolvePlanForRelease(
  plainPlan: PlainPlan,
  { release }: Release,
  isOwnBuild: boolean,
  { libraries = '' }: Options,
): string {
  if (plainPlan.package !== undefined)
    return join(ROOT, 'bench/track-record/plain', `${plainPlan.plan}.yaml`);
  const stem = resolve(libraries, `${plainPlan.plan}-${release}`);
  return !isOwnBuild && existsSync(`${stem}.baseline.yaml`) ? `${stem}.baseline.yaml` : `${stem}.yaml`;
}
