/** The faults of a plan as factors: each fault of a deterministic run, or else each entry of `nemesis`. */
import type { Op } from '../../../history/op.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import { describeNemesis } from '../../plan/faults/describe.ts';
import { diskPlanOf } from '../../hosts/programs/fuse/disk-plan.ts';
import { runsPrograms, type Plan } from '../../plan/index.ts';
import { withOnlyRounds } from '../../plan/rounds.ts';
import { fitFaultToPlan } from '../shrink/explicit.ts';
import { hasValidTimes, type Fault } from '../shrink/change.ts';
import { formatMilliseconds, formatRunTime } from '../../../platform/text/text.ts';
import { minimizeFactors } from './reducers.ts';
import type { Factor, Reducer } from './target.ts';
import { startedFaults } from '../trace/recorded.ts';

/** `schedule` and `history` are those of the recording. */
export function faultReducer(
  schedule: readonly RecordedFault[],
  history: readonly Op[],
  isDeterministic: boolean,
): Reducer<Plan> {
  const started = startedFaults(history).map(({ fault: { lane, from } }) => ({ lane, at: from / 1e6 }));
  const timeOf = (fault: RecordedFault): number | undefined => {
    const nth = schedule.filter(({ lane }) => lane === fault.lane).indexOf(fault);
    return started.filter(({ lane }) => lane === `nemesis-${fault.lane}`)[nth]?.at;
  };
  return async (from, attempt) => {
    const plan = from.case;
    if (plan.schedule !== undefined) {
      const times = plan.schedule.map((_, lane) => started.find((one) => one.lane === `nemesis-${lane}`)?.at);
      return minimizeFactors(
        from,
        plan.schedule.map((fault, index) => createFaultFactor(fault, times[index])),
        attempt,
      );
    }
    const faults = schedule
      .map((fault) => ({ listed: fitFaultToPlan(fault, plan.time), at: timeOf(fault) }))
      .filter(({ listed }) => hasValidTimes(listed, plan.time));
    // Without its last disk fault, a plan would get other disks from the start.
    const keepsDisks = runsPrograms(plan.host) && diskPlanOf(plan.nemesis, false).areMounted;
    const listed = { ...plan, nemesis: [], schedule: faults.map((fault) => fault.listed) };
    const exact =
      isDeterministic && faults.length > 0 && plan.rounds === undefined
        ? await attempt(keepsDisks ? { ...listed, traceFiles: true } : listed, faults[0]!.at ?? 0)
        : undefined;
    if (exact !== undefined)
      return minimizeFactors(
        exact,
        faults.map((fault) => createFaultFactor(fault.listed, fault.at)),
        attempt,
      );
    const rounds = (plan.rounds ?? []).map((round, index): Factor<Plan> => ({
      kind: 'fault',
      id: 'fault: round',
      name: `round ${index + 1}${round.scenarios?.length ? ` (${round.scenarios.join(', ')})` : ''}`,
      remove: (basePlan) =>
        withOnlyRounds(
          basePlan,
          (basePlan.rounds ?? []).flatMap((other, at) => (other === round ? [] : at + 1)),
        ),
    }));
    const lanes = plan.nemesis
      .filter(({ timing }) => timing.round === undefined)
      .map((entry): Factor<Plan> => ({
        kind: 'fault',
        id: faultFactorId(entry),
        name: describeNemesis(entry),
        remove: (basePlan) => ({ ...basePlan, nemesis: basePlan.nemesis.filter((other) => other !== entry) }),
      }));
    return minimizeFactors(from, [...rounds, ...lanes], attempt);
  };
}

function createFaultFactor(fault: Fault, at: number | undefined): Factor<Plan> {
  const { effect, until } = fault;
  const timeText = at === undefined ? 'that never started' : `at ${formatRunTime(at)}`;
  return {
    kind: 'fault',
    id: faultFactorId(effect),
    name: `${effect.fault} ${effect.about} ${timeText}${until > fault.at ? ` for ${formatMilliseconds(until - fault.at)}` : ''}`,
    ...(at !== undefined && { at: Math.floor(at * 1000) / 1000 }),
    remove: (basePlan) => ({
      ...basePlan,
      schedule: basePlan.schedule?.filter((other) => other !== fault) ?? [],
    }),
  };
}

function faultFactorId(fault: { readonly fault: string; readonly run?: string }): string {
  return `fault: ${fault.fault}${fault.run === undefined ? '' : ` ${fault.run}`}`;
}
