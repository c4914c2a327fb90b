/** Decides whether runs may start from a copy of a plan's prepared cluster. What `prepare` has done may exist only in memory. */
import type { Caveat } from '../../../../checkers/caveats.ts';
import { COPY_PART } from '../../../hosts/programs/nodes/cluster-copy.ts';
import type { Plan } from '../../../plan/index.ts';
import { inheritedVariablePatterns } from '../../../plan/inherited-variables.ts';
import { whyNotCopied } from './from-copy.ts';

/** Long enough for a restarted cluster to elect a leader and serve. */
const TRIAL_MS = 4000;
const TRIAL_RATE = 20;
const SEED_FIELDS: readonly (keyof Plan)[] = [
  'schedule',
  'startup',
  'rounds',
  'holds',
  'maxSteps',
  'enoughAfter',
  'calm',
  'calmPeriods',
  'unsyncedStartup',
  'expectedFindings',
  'branches',
];

export interface CopyTrial {
  readonly verdict: Plan['expect'] | 'unknown' | undefined;
  readonly caveats: readonly Caveat[];
}

/** Returns whether the first start of the system has steps that later ones lack. Every built-in system has some. */
export function hasSetup({ system: { described } }: Plan): boolean {
  if (described === undefined) return true;
  const parts = [described, ...Object.values(described.kinds ?? {})];
  return (
    described.prepare !== undefined || parts.some((part) => 'migrate' in part || part.setup !== undefined)
  );
}

/** Runs the plan's load from a copy, without faults. Resolves with the reason against using the copy, if there is one. */
export async function whyCopyFails(
  plan: Plan,
  run: (trial: Plan) => Promise<CopyTrial>,
): Promise<string | undefined> {
  const problem = await whyNotCopied(plan);
  if (problem !== undefined) return problem;

  const { verdict, caveats } = await run(trialPlanOf(plan));
  const difference = caveats.find(({ part }) => part === COPY_PART)?.reason;
  return (
    difference ?? (verdict === 'valid' ? undefined : 'a run from a copy of its data folders was not valid')
  );
}

/** Only the system, the kind of load and the checks remain, so that one trial stands for every seed. */
function trialPlanOf(plan: Plan): Plan {
  const { operations: _, burst: __, ...workload } = plan.workload;
  return {
    ...(Object.fromEntries(
      Object.entries(plan).filter(([field]) => !SEED_FIELDS.includes(field as keyof Plan)),
    ) as Plan),
    workload: { ...workload, rate: Math.min(workload.rate, TRIAL_RATE) },
    nemesis: [],
    inherit: inheritedVariablePatterns(plan),
    time: TRIAL_MS,
    require: { okOps: 1, comparisons: false },
    expect: 'valid',
    onViolation: 'stop',
    fromCopy: true,
  };
}
