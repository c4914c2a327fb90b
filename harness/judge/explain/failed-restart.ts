/** Explains a node that could not restart on its own data, from the details of the `nodes` check. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { formatRunTime } from '../../../platform/text/text.ts';
import type { ProofPeriod } from './power-losses.ts';
import type { ViolationText } from './phrases.ts';

export const FAILED_RESTART = 'failed restart';

const STOP_CAUSES: Readonly<Record<string, string>> = {
  crash: 'a crash',
  'power-loss': 'a power loss',
  shutdown: 'a shutdown',
  disk: 'a disk fault',
};

export function explainFailedRestart(
  checks: readonly CheckResult[],
): (ViolationText & { readonly period: ProofPeriod }) | undefined {
  const end = violationDetailsOf(checks, 'nodes')?.ended.find(({ failedRestart }) => failedRestart);
  if (end?.failedRestart === undefined) return undefined;
  const { node, time } = end;
  const { fault, faultTime, restartTime, isSecond, wasUp } = end.failedRestart;
  const at = (ns: number): string => formatRunTime(ns / 1e6);
  const stop = `${node} was stopped by ${STOP_CAUSES[fault] ?? fault} that was requested at ${at(faultTime)}`;
  return {
    pattern: FAILED_RESTART,
    period: { from: faultTime, endTime: time, node },
    sentences: [
      isSecond
        ? `${stop}, and exited during its restart. It was started once more at ${at(restartTime)}, after all faults were healed.`
        : `${stop}, and its restart was requested at ${at(restartTime)}.`,
      `It exited at ${at(time)}.`,
      ...(wasUp
        ? ['It had started, but had answered no client yet. The cause may be a request instead of its data.']
        : []),
      `No fault made its disk fail during the restart, and no bit was flipped in its files. Its data is in nodes/${node}/data.`,
    ],
  };
}
