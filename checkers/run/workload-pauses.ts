/**
 * Tracks the pauses of the workload, which the runner records as `workload.paused` and `workload.resumed`. A fault
 * during a pause says nothing about the system, and rates must exclude paused time.
 */
import type { Op } from '../../history/op.ts';

export class WorkloadPauses {
  readonly #pauses: { readonly from: number; endTime: number }[] = [];

  /** Takes the ops of a history in order. */
  push(op: Op): void {
    if (op.process !== 'runner') return;
    const last = this.#pauses.at(-1);
    const isOpen = last?.endTime === Infinity;
    if (op.f === 'workload.paused' && !isOpen) this.#pauses.push({ from: op.time, endTime: Infinity });
    // The final reads also end a pause.
    else if (isOpen && (op.f === 'workload.resumed' || op.f === 'final-reads')) last.endTime = op.time;
  }

  /** Returns the paused time between `from` and `until`. All values are in ns. */
  pausedBetween(from: number, until: number): number {
    return this.#pauses.reduce(
      (sum, pause) => sum + Math.max(0, Math.min(pause.endTime, until) - Math.max(pause.from, from)),
      0,
    );
  }
}
