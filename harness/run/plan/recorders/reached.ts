/**
 * Records a `reached` entry the first time any node reaches a mark that the plan requires. The entry is needed because
 * the judge sees only the history.
 */
import type { NodeId } from '../../../../systems/contract.ts';
import type { Recorder } from '../../../../history/recorder.ts';
import type { Host } from '../../../hosts/host.ts';

export function recordMark(history: Recorder, mark: string, node: NodeId): void {
  history.record({ process: 'host', type: 'info', f: 'reached', node, value: mark });
}

/** Records each required mark when it is first reached. Only for hosts that are idle until the experiment starts. */
export function watchRequiredMarks(
  marks: readonly string[],
  host: Pick<Host, 'reached'>,
  history: Recorder,
  signal: AbortSignal,
): void {
  for (const mark of marks) {
    void host.reached(mark, signal).then((node) => {
      if (node !== undefined) recordMark(history, mark, node);
    });
  }
}
