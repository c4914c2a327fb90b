/** Ends a run of programs early: at its `CutOff`, or when it can no longer become valid. */
import type { Op } from '../../../history/op.ts';
import type { Recorder } from '../../../history/recorder.ts';
import { isProgram } from '../../../systems/program.ts';
import { hosts } from '../../hosts/registry.ts';
import type { Plan } from '../../plan/index.ts';
import type { RunEvent } from './events.ts';
import type { CutOff } from './executor.ts';
import type { FinalPhase } from './load/final-context.ts';
import { Prospects } from './recorders/prospects.ts';

/** The final reads of a hopeless run may still show lost data, so they get this many ms. */
const HOPELESS_FINAL_MS = 10_000;

export interface EarlyEnd {
  /** The experiment must record through this. */
  readonly history: Recorder;
  close(): void;
}

export const isCutOff = (history: readonly Op[]): boolean =>
  history.some(({ process, f }) => process === 'runner' && f === 'cut-off');

/** Returns undefined unless the nodes are programs. `endLoad` goes on to the final reads, and `abort` skips or ends them. */
export function watchForEarlyEnd(
  plan: Plan,
  { system, host, timeline, history }: Pick<FinalPhase, 'system' | 'host' | 'timeline' | 'history'>,
  {
    cutOff,
    onEvent,
  }: { readonly cutOff?: CutOff | undefined; readonly onEvent: ((event: RunEvent) => void) | undefined },
  { endLoad, abort }: { readonly endLoad: () => void; readonly abort: () => void },
): EarlyEnd | undefined {
  if (!isProgram(system)) return undefined;
  const cancels: (() => void)[] = [];
  const cut = (): void => {
    history.record({ process: 'runner', type: 'info', f: 'cut-off' });
    abort();
  };
  const giveUp = (): void => {
    history.record({ process: 'runner', type: 'info', f: 'gave-up' });
    endLoad();
  };
  let isHopeless = false;
  let isLoadOver = false;
  const prospects = new Prospects({
    areAllNodesUp: () => host.nodes.every((node) => host.state(node) === 'up'),
    onFailing: (failing, text) => onEvent?.({ kind: 'notice', text, failing }),
    onHopeless() {
      // In real time a slow machine may be the reason, and a plan that lists its operations may mean them to fail.
      if (isHopeless || !hosts[plan.host].isVirtual || plan.workload.operations !== undefined) return;
      isHopeless = true;
      cancels.push(timeline.setImmediate(giveUp));
    },
  });
  if (cutOff?.at !== undefined) cancels.push(timeline.setTimer(cutOff.at - timeline.now(), cut));
  return {
    history: {
      record(entry) {
        const op = history.record(entry);
        if (!isLoadOver) prospects.push(op);
        if (op.process !== 'runner' || op.f !== 'final-reads') return op;
        isLoadOver = true;
        if (cutOff?.afterLoad !== undefined) cancels.push(timeline.setTimer(cutOff.afterLoad, cut));
        if (isHopeless) cancels.push(timeline.setTimer(HOPELESS_FINAL_MS, cut));
        return op;
      },
    },
    close: () => cancels.forEach((cancel) => cancel()),
  };
}
