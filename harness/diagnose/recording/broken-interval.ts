/** The interval in which one node of a recording broke an invariant, between two of its statuses. */
import { getOwnProperty } from '../../../history/json.ts';
import type { Op } from '../../../history/op.ts';
import { StatusInterval } from '../../judge/explain/circumstances/status-interval.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { needsFrequentPolls, POLL_INTERVAL_MS, TRACE_EVERY_MS } from '../../run/plan/recorders/statuses.ts';
import type { BrokenInterval } from '../../store/why.ts';
import type { PlanRecording } from './plan-recording.ts';

/** A printed status is recorded when the host has read it, at most about this much later, in ms. */
const READ_DELAY_MS = 20;

/** Returns undefined unless the finding is a broken invariant of a program. */
export function findBrokenInterval(
  { plan, verdict, history, run }: PlanRecording,
  finding: Finding,
): BrokenInterval | undefined {
  const check = verdict?.checks.find(({ checker }) => checker === finding.checker);
  const interval = check && StatusInterval.forCheck(check, finding.kind);
  if (interval === undefined) return undefined;
  for (const op of history()) interval.push(op);
  const contents = interval.contents(run.history);
  if (contents === undefined) return undefined;
  const { before, after, ...rest } = contents;
  const pollInterval = needsFrequentPolls(plan) ? POLL_INTERVAL_MS : TRACE_EVERY_MS;
  return { ...rest, from: earliestTimeOf(before, history(), pollInterval), until: after.time / 1e6 };
}

/** Responses are recorded when the slowest node has answered, so a node may have had the status since the request. */
function earliestTimeOf(
  { node, index, time, value }: Op,
  history: readonly Op[],
  pollInterval: number,
): number {
  const isPrinted = (status: Op['value']): boolean => getOwnProperty(status, 'isPrinted') === true;
  if (isPrinted(value)) return Math.max(0, time / 1e6 - READ_DELAY_MS);
  const previous = history.findLast(
    (op) =>
      op.index < index &&
      op.f === 'node.status' &&
      op.node === node &&
      !isPrinted(op.value) &&
      getOwnProperty(op.value, 'role') !== undefined,
  );
  const answered = (previous ?? history[0]!).time / 1e6;
  // Timers have a resolution of 1 ms.
  const requested = Math.floor(answered) + pollInterval - 1;
  return requested <= time / 1e6 ? requested : answered;
}
