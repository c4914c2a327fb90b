/** Runs the plan's `rounds`, which precede its own load and faults. */
import { hasCompleted, isProcedure } from '../../../../checkers/run/procedures.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import { roundAlone } from '../../../plan/rounds.ts';
import { endRound } from '../load/round-end.ts';
import { injectFaults } from './faults.ts';
import type { Experiment } from './set-up.ts';

export interface EarlierRounds {
  readonly faults: readonly RecordedFault[];
  /** False if the run must go on to its ending, which then judges what a round has left. */
  readonly mayContinue: boolean;
}

export async function runRounds(experiment: Experiment): Promise<EarlierRounds> {
  const { plan, stage, clients, stops, faultLog } = experiment;
  const { timeline, history } = stage;
  const faults: RecordedFault[] = [];
  const signal = stops.loadSignal;
  const phase = { ...stage, ...clients, ...experiment.finalContext, faults, signal };

  for (let nth = 1; nth <= (plan.rounds?.length ?? 0); nth++) {
    const round = roundAlone(plan, nth);
    const firstFault = faultLog.faults.length;
    const start = experiment.beginRound(round, nth);
    const [injected] = await Promise.all([
      injectFaults(experiment, round, undefined, nth),
      timeline.sleepUntil(start + round.time, signal),
    ]);
    faults.push(...injected);

    // A procedure that gives up leaves the system to its operator.
    const hasGivenUp = faultLog.faults
      .slice(firstFault)
      .some((fault) => isProcedure(fault) && fault.outcome === 'stopped' && !hasCompleted(fault));
    const findObstacle = async (): Promise<string | undefined> => {
      if (hasGivenUp) return 'a procedure gave up';
      if (!(await experiment.awaitService())) return 'an outage exceeded the limit';
      return signal.aborted ? undefined : endRound(plan, phase);
    };
    const obstacle = signal.aborted ? undefined : await findObstacle();
    if (obstacle !== undefined && !signal.aborted)
      history.record({ process: 'runner', type: 'info', f: 'rounds.ended', value: obstacle });
    if (obstacle !== undefined || signal.aborted) return { faults, mayContinue: false };
  }
  return { faults, mayContinue: true };
}
