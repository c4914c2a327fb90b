/**
 * Finds the final reads of a replicated object: those that must show every update.
 *
 * A run marks them with a `final-reads` op, and Jepsen with `:final? true`. Maelstrom's g-set workload and every
 * `history.txt` have no mark, so there they are inferred from the last read of each process.
 */
import { isClientOp, type Op, type ProcessId } from '../../history/op.ts';
import { isFaultlineFault } from '../run/faults.ts';

export interface FinalRead {
  /** The node that answered, or the process if the history does not name nodes. */
  readonly reader: string;
  readonly completion: Op;
}

export interface FinalReadSelection {
  /** The final read of each reader, in history order. */
  readonly reads: readonly FinalRead[];
  /** False if the replicas may not have had time to converge, so that a missing update proves nothing. */
  readonly isSettled: boolean;
  /** False if only some processes read after the last update, so that agreement proves nothing. */
  readonly isComplete: boolean;
  /** A reader whose marked final read was tried and never succeeded. Its copy may differ from the others. */
  readonly unread?: string | undefined;
  /** A suffix for the summary that explains how the final reads were chosen if the history does not mark them. */
  readonly summarySuffix: string;
}

/** An unmarked read is final if it begins this long after the last update or fault, in ns. Maelstrom waits 10 s. */
const SETTLING_TIME_NS = 1e9;

interface ReadAttempt {
  readonly invocation: Op;
  completion?: Op;
}

export class FinalReads {
  readonly #finalPhaseReads: FinalRead[] = [];
  /** The last read of each process since the last update. */
  readonly #lastReadByProcess = new Map<ProcessId, ReadAttempt>();
  /** Processes that have not ended with an unknown outcome. */
  readonly #liveProcesses = new Set<ProcessId>();
  readonly #failedFinalReads: Op[] = [];
  #isFaultlineRun = false;
  #hasFinalPhaseStarted = false;
  #hasFinalFlags = false;
  #hasTimes = false;
  #lastActivityTime = 0;

  push(op: Op): void {
    this.#hasTimes ||= op.time > 0;
    if (!isClientOp(op)) {
      this.#isFaultlineRun ||= isFaultlineFault(op);
      this.#hasFinalPhaseStarted ||= op.process === 'runner' && op.f === 'final-reads';
      this.#lastActivityTime = op.time;
      return;
    }
    if (op.type === 'info') this.#liveProcesses.delete(op.process);
    else this.#liveProcesses.add(op.process);
    if (op.f === 'read') this.#recordRead(op);
    else if (op.type === 'invoke' || op.type === 'ok') {
      this.#lastReadByProcess.clear();
      this.#lastActivityTime = op.time;
    }
  }

  finish(): FinalReadSelection {
    const marked = { isSettled: true, isComplete: true, summarySuffix: '' };
    if (this.#isFaultlineRun || this.#hasFinalFlags) {
      const reads = this.#isFaultlineRun
        ? this.#finalPhaseReads
        : this.#lastReads(({ invocation, completion }) => invocation.final ?? completion?.final);
      return { ...marked, reads, unread: this.#unreadReader(reads) };
    }
    const summarySuffix = '; no read is marked as final, so the last read of each process was used';
    const settledReads = this.#lastReads(
      ({ invocation }) => invocation.time - this.#lastActivityTime >= SETTLING_TIME_NS,
    );
    if (settledReads.length > 0) return { ...marked, reads: settledReads, summarySuffix };
    const isComplete = [...this.#liveProcesses].every((process) => this.#lastReadByProcess.has(process));
    return {
      reads: this.#lastReads(() => true),
      isSettled: isComplete && !this.#hasTimes,
      isComplete,
      summarySuffix,
    };
  }

  #recordRead(op: Op): void {
    this.#hasFinalFlags ||= op.final === true;
    if (op.type === 'invoke') this.#lastReadByProcess.set(op.process, { invocation: op });
    const invocation = this.#lastReadByProcess.get(op.process)?.invocation;
    // In a run, a read that asks for no particular node may be answered by any.
    const isOfCopy = this.#hasFinalPhaseStarted
      ? invocation?.node !== undefined
      : (op.final ?? invocation?.final);
    if (op.type !== 'invoke' && op.type !== 'ok' && isOfCopy === true)
      this.#failedFinalReads.push({
        ...op,
        ...(invocation?.node !== undefined && { node: invocation.node }),
      });
    if (op.type !== 'ok') return;
    if (this.#hasFinalPhaseStarted) this.#finalPhaseReads.push({ reader: op.node ?? '', completion: op });
    const read = this.#lastReadByProcess.get(op.process);
    if (read !== undefined) read.completion = op;
  }

  /** A process that has timed out is replaced by one with another number, so without nodes any later read may be its retry. */
  #unreadReader(reads: readonly FinalRead[]): string | undefined {
    const isRetried = ({ node, process, type, index }: Op): boolean =>
      reads.some(({ completion }) =>
        node === undefined
          ? completion.process === process || (type === 'info' && this.#isInvokedAfter(completion, index))
          : completion.node === node,
      );
    const failed = this.#failedFinalReads.find((op) => !isRetried(op));
    return failed && (failed.node ?? `process ${failed.process}`);
  }

  #isInvokedAfter({ process }: Op, index: number): boolean {
    return (this.#lastReadByProcess.get(process)?.invocation.index ?? -1) > index;
  }

  #lastReads(isFinal: (read: ReadAttempt) => boolean | undefined): readonly FinalRead[] {
    return [...this.#lastReadByProcess.values()]
      .flatMap((read) => (read.completion !== undefined && isFinal(read) ? [read.completion] : []))
      .sort((a, b) => a.index - b.index)
      .map((completion) => ({ reader: completion.node ?? `process ${completion.process}`, completion }));
  }
}

/** The summary for last reads that disagree when `isSettled` is false. */
export function unsettledSummary(problem: string): string {
  return `${problem}; but no read is marked as final (:final? true), and these began too soon after the last update`;
}

export const unreadSummary = (reader: string): string =>
  `no final read of ${reader} succeeded, so its copy is unknown`;
