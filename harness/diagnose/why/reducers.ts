/** The reductions that plans and commands share. */
import { formatHoldLocation, holdText, type Hold } from '../../../tracer/index.ts';
import { ddmin } from '../shrink/ddmin.ts';
import { fewestHolds } from '../shrink/fewest-holds.ts';
import { plural } from '../../../platform/text/text.ts';
import type { CandidateRunner, Factor, Failure, Reducer, Reduction } from './target.ts';
import { isSameHold, withOrigins } from '../recording/origins.ts';
import type { HoldListAccessors } from '../recording/recording.ts';

/** Removes as many of `factors` as possible, by delta debugging. */
export async function minimizeFactors<Case>(
  from: Failure<Case>,
  factors: readonly Factor<Case>[],
  attempt: CandidateRunner<Case>,
): Promise<Reduction<Case>> {
  let failure = from;
  let present = factors;
  await ddmin(factors, async (keptFactors) => {
    const dropped = present.filter((factor) => !keptFactors.includes(factor));
    const candidate = dropped.reduce((rest, factor) => factor.remove(rest), failure.case);
    const smaller = await attempt(candidate, Math.min(...dropped.map(({ at = 0 }) => at)));
    if (smaller !== undefined) {
      failure = smaller;
      present = keptFactors;
    }
    return smaller !== undefined;
  });
  return {
    failure,
    keptFactors: present,
    removedFactors: factors.filter((factor) => !present.includes(factor)),
  };
}

/** Removes the holds that began at `at` or later, or never, from a case that lists its holds. */
export function withoutLaterHolds<Case>(
  access: HoldListAccessors<Case>,
  failure: Failure<Case>,
  at: number,
): Case {
  const earlier = failure.observation.held.filter(({ time }) => time < at);
  const keptHolds = access
    .listOf(failure.case)
    ?.filter((hold) => earlier.some((heldThread) => isSameHold(heldThread.hold, hold)));
  return keptHolds === undefined ? failure.case : access.withList(failure.case, keptHolds);
}

/** Tries the run without holds, and otherwise finds the few that it needs. If that fails, all holds are one factor. */
export function holdReducer<Case>(access: HoldListAccessors<Case>): Reducer<Case> {
  const holdsOf = ({ observation }: Failure<Case>): readonly Hold[] =>
    observation.held.map(({ hold }) => hold);
  return async (from, attempt) => {
    const holds = holdsOf(from);
    if (holds.length === 0) return { failure: from, keptFactors: [], removedFactors: [] };
    const all: Factor<Case> = {
      kind: 'hold',
      id: 'hold: any',
      name: `holding threads (${plural(holds.length, 'hold')})`,
      remove: (baseCase) => access.withList(baseCase, []),
    };
    const unheld = await attempt(all.remove(from.case), 0);
    if (unheld !== undefined) return { failure: unheld, keptFactors: [], removedFactors: [all] };
    let best = from;
    await fewestHolds(holds, async (list) => {
      const failure = await attempt(access.withList(from.case, list));
      if (failure !== undefined && holdsOf(failure).length <= holdsOf(best).length) best = failure;
      return failure && holdsOf(failure);
    });
    const { held } = best.observation;
    if (best === from || held.length > MAX_NAMED_HOLDS)
      return { failure: from, keptFactors: [all], removedFactors: [] };
    const failure = { ...best, case: access.withList(best.case, holdsOf(best)) };
    const named = await withOrigins(
      held,
      async (list) =>
        (await attempt(access.withList(best.case, list, { findsOrigins: true })))?.observation.held,
    );
    const keptFactors = named.map((one): Factor<Case> => ({
      kind: 'hold',
      id: `hold: ${formatHoldLocation(one)}`,
      name: holdText(one),
      // The thread is already at the instruction when the clock shows the time of the hold.
      at: Math.floor(one.time * 1000) / 1000,
      remove: (baseCase) =>
        access.withList(
          baseCase,
          access.listOf(baseCase)?.filter((hold) => !isSameHold(hold, one.hold)) ?? [],
        ),
    }));
    const others = holds.length - held.length;
    const removedFactors =
      others > 0 ? [{ ...all, id: 'hold: others', name: plural(others, 'other hold') }] : [];
    return { failure, keptFactors, removedFactors };
  };
}

/** More holds than these explain nothing one by one. */
const MAX_NAMED_HOLDS = 5;
