/**
 * Replays a run several times on a nondeterministic host and counts how often the violation occurs. This confirms that
 * a simulated failure also happens on real processes.
 */
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import { matchingFinding } from '../recording/same-failure.ts';
import type { Repetition, ReplayRequest } from './request.ts';

export interface RepeatedReplay {
  readonly kind: 'repeated';
  readonly host: string;
  /** Any violation counts if the recording has none, as after it was killed. */
  readonly finding: Finding | undefined;
  readonly runs: readonly Repetition[];
}

export async function replayRepeatedly(
  recording: PlanRecording,
  schedule: readonly RecordedFault[] | undefined,
  request: ReplayRequest,
): Promise<RepeatedReplay> {
  const {
    plan,
    findings: [finding],
  } = recording;
  const { times = 1, signal } = request;
  const alsoReproducedBy = `${replayCommandFor(recording.folder)} --host ${plan.host} -n ${times}`;
  const runs: Repetition[] = [];
  while (runs.length < times && !signal.aborted) {
    const { folder, verdict } = await recording.record(plan, {
      ...request,
      onEvent: request.verbose ? request.onEvent : undefined,
      purpose: 'replay',
      schedule,
      isNewRun: true,
      alsoReproducedBy,
    });
    if (signal.aborted) break;
    const decisive = verdict.checks.find((check) => check.verdict === verdict.verdict) ?? verdict.checks[0];
    const shown =
      finding === undefined ? verdict.verdict === 'invalid' : matchingFinding(verdict, finding) !== undefined;
    const repetition = { folder, verdict: verdict.verdict, shown, summary: decisive?.summary ?? '' };
    request.onRepetition(repetition, runs.push(repetition));
  }
  return { kind: 'repeated', host: plan.host, finding, runs };
}
