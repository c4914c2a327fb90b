/**
 * Implements `explore --reach`: searches for options that reach the marks (named states that nodes report) that no seed
 * reached. Tries a few seeds with all faults enabled, and with each system option that the plan does not vary changed
 * on its own. Then combines the changes that helped with all faults.
 */
import type { OptionSpec, OptionValue } from '../../../systems/contract.ts';
import { formatDuration, type Catalogue, type Plan } from '../../plan/index.ts';
import type { PlanSubject } from '../outcome.ts';
import { buildSpace } from '../space/space.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { freshCandidate } from '../strategy.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';

export interface MarkSearchResult {
  readonly mark: string;
  /** Options of `faultline explore` that reached the mark. Undefined if no attempt reached it. */
  readonly by?: string | undefined;
  /** Number of seeds that reached the mark with these options. */
  readonly seeds: number;
  readonly tried: number;
}

interface PlanChange {
  readonly description: string;
  /** The plan with the change applied. */
  readonly plan: Plan;
}

/** Seeds tried per change, enough to find a mark that about one seed in five reaches. */
const SEEDS_PER_CHANGE = 6;

export interface ReachOptions {
  readonly runner: PlanSubject;
  readonly signal: AbortSignal;
  readonly catalogue: Catalogue;
}

/** `marks` are the marks that were never reached when `plan` was explored. */
export async function searchForMarks(
  marks: readonly string[],
  plan: Plan,
  { runner, signal, catalogue }: ReachOptions,
): Promise<readonly MarkSearchResult[]> {
  const found = new Map<string, MarkSearchResult>();
  const everyFault = (change: PlanChange): PlanChange => ({
    description: [change.description, '--set explore.faults=all --set explore.lanes=5']
      .filter(Boolean)
      .join(' '),
    plan: { ...change.plan, explore: { ...change.plan.explore, faults: 'all', lanes: [5] } },
  });
  const changes = [everyFault({ description: '', plan }), ...candidatePlanChanges(plan, catalogue)];
  for (const change of changes) await attempt(change);
  // A state that an option enables may also need a fault to occur.
  const effectiveChanges = new Set([...found.values()].map(({ by }) => by));
  for (const change of changes.slice(1))
    if (effectiveChanges.has(change.description)) await attempt(everyFault(change));
  return marks.map((mark) => found.get(mark) ?? { mark, by: undefined, seeds: 0, tried: 0 });

  async function attempt({ description, plan }: PlanChange): Promise<void> {
    if (signal.aborted || found.size === marks.length) return;
    const space = buildSpace(plan, catalogue, plan.host);
    const seeds = Array.from({ length: SEEDS_PER_CHANGE }, (_, at) => plan.seed + at);
    const outcomes = await Promise.all(
      seeds.map((seed) => runner.run(freshCandidate(space, seed).plan, signal)),
    );
    for (const mark of marks) {
      const reached = outcomes.filter((one) => one.kind === 'judged' && (one.marks[mark] ?? 0) > 0).length;
      if (reached > (found.get(mark)?.seeds ?? 0))
        found.set(mark, { mark, by: description, seeds: reached, tried: SEEDS_PER_CHANGE });
    }
  }
}

function candidatePlanChanges(plan: Plan, catalogue: Catalogue): readonly PlanChange[] {
  const system = systemEntryOf(plan, catalogue);
  const { explore = {} } = plan;
  return Object.entries(system.options)
    .filter(([name]) => explore.options?.[name] === undefined)
    .flatMap(([name, spec]) =>
      alternativeValues(spec, plan.system.options[name]!).map((value): PlanChange => {
        const written = spec.kind === 'duration' ? formatDuration(Number(value)) : String(value);
        const changed = {
          ...plan,
          explore: { ...explore, options: { ...explore.options, [name]: [value] } },
        };
        return { description: `--set ${shellWord(`explore.options.${name}=${written}`)}`, plan: changed };
      }),
    );
}

/** Returns values to try: much smaller and larger numbers within the limits, or all other values of a choice. */
function alternativeValues(spec: OptionSpec, now: OptionValue): readonly OptionValue[] {
  switch (spec.kind) {
    case 'flag':
      return [now !== true];
    case 'choice':
      return spec.values.filter((value) => value !== now);
    case 'text':
      return [];
    default: {
      const min = Math.max(spec.min, 1);
      const max = spec.max;
      const values = [Math.max(min, Math.round(Number(now) / 20)), Math.min(max, Number(now) * 10)];
      return values.filter((value) => value !== now);
    }
  }
}
