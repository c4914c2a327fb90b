/** What the steps at the end of a run work with. */
import type { Recorder } from '../../../../history/recorder.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { SystemTraits } from '../../../../systems/contract.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import { ServingNodes } from '../convergence/serving-nodes.ts';
import type { WriteSource } from './final-write.ts';
import type { Load } from './load.ts';
import type { Excuse } from '../../../../checkers/caveats.ts';

export interface FinalPhase {
  readonly load: Load;
  readonly writes: WriteSource;
  /** The functions that have succeeded in this run. */
  readonly succeededFunctions: ReadonlySet<string>;
  readonly system: SystemTraits;
  readonly host: Host;
  readonly history: Recorder;
  readonly timeline: Timeline;
  readonly faults: readonly RecordedFault[];
  readonly servingNodes: ServingNodes;
  /** Returns what the faults so far excuse in a wait of this many ms, by default `settle`. */
  readonly excuses: (wait?: number) => readonly Excuse[];
  readonly signal: AbortSignal;
}

export const areAllUp = (host: Host): boolean => host.nodes.every((node) => host.state(node) === 'up');

/** Resolves with the result of `work`, or with undefined if `signal` aborts first. */
export function untilAborted<T>(
  work: Promise<T>,
  signal: AbortSignal,
  timeline: Timeline,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeline.markSettled();
      resolve(undefined);
    };
    if (signal.aborted) return abort();
    signal.addEventListener('abort', abort, { once: true });
    const removeListener = (): void => signal.removeEventListener('abort', abort);
    work.finally(removeListener).then(resolve, reject);
  });
}
