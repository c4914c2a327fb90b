/** Runs other seeds around a recorded failure, to see whether a fix holds. */
import { addBranch } from '../../../nemesis/branching.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import { readWhy } from '../../store/why.ts';
import type { BranchableCase, FindingOutcome, Recording } from '../recording/recording.ts';
import type { ReplayRequest } from './request.ts';
import { missedEvents } from './missed-events.ts';

export interface NearbyReplay extends Readonly<Record<FindingOutcome, number>> {
  readonly kind: 'nearby';
  readonly finding: string;
  readonly kept: readonly { readonly folder: string; readonly outcome: FindingOutcome }[];
}

/** Only the first folders of runs that did not pass are kept. */
const MAX_KEPT_FOLDERS = 3;

/** Each run keeps the recording's choices until some time, mostly shortly before the failure, and draws the rest anew. */
export async function replayNearby<Case extends BranchableCase>(
  recording: Recording<Case>,
  finding: Finding,
  count: number,
  { out, signal, onChanges, onNearby }: ReplayRequest,
): Promise<NearbyReplay> {
  onChanges(recording.changedInputs());
  recording.useOwnVariables();
  const anchor =
    (readWhy(recording.folder, signatureOf(finding)) ?? readWhy(recording.folder))?.timeline?.interval?.from
      .at ?? (recording.isDeterministic ? recording.failureTime() : 0);
  const counts = { failed: 0, passed: 0, undecided: 0 };
  const kept: NearbyReplay['kept'][number][] = [];
  for (let seed = 1; seed <= count && !signal.aborted; seed++) {
    onNearby(seed, counts.failed);
    const at = Math.floor(anchor * (1 - (seed / count) ** 2) * 1000) / 1000;
    const run = await recording.record(addBranch(recording.recordedCase, { at, seed }), {
      out,
      signal,
      purpose: 'nearby',
    });
    const seen = run.outcomeOf(finding);
    const outcome =
      seen === 'passed' && missedEvents(recording.folder, run.folder, 'nearby') ? 'undecided' : seen;
    if (!signal.aborted && ++counts[outcome] <= MAX_KEPT_FOLDERS && outcome !== 'passed')
      kept.push({ folder: run.folder, outcome });
    else run.discard();
  }
  return { kind: 'nearby', finding: signatureOf(finding), ...counts, kept };
}
