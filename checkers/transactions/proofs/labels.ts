/**
 * The transactions of one proof. Gives each a label (T1, T2, …) when a sentence first mentions it, so that the table lists
 * exactly the transactions that the sentences mention.
 */
import type { Fault } from '../../run/faults.ts';
import { OK, type Recording } from '../recording.ts';
import type { Timing, Timings } from '../timings.ts';
import { displayValue } from '../words.ts';
import type { PredicateHistory } from '../predicates.ts';

/** Everything that a proof may refer to. */
export interface ProofEvidence {
  readonly recording: Recording;
  readonly timings: Timings;
  readonly faults: readonly Fault[];
  /** Op index of the runner's `final-reads` mark. */
  readonly finalReads: number | undefined;
  /** The original transactions, if the recording was expanded from inserts and selects. */
  readonly predicates?: PredicateHistory | undefined;
}

/** One row of a proof's table. */
export type ProofTransaction = Partial<Timing> & {
  /** Op indices of the invocation and the completion (null if there is none). */
  readonly begin: number;
  readonly end: number | null;
  readonly process: number;
  readonly steps: string;
};

/** A step of a transaction. A read of a register has one element, or none if it returned null. */
export type KeyAccess =
  | { readonly isRead: true; readonly key: number; readonly elements: readonly number[] }
  | { readonly isRead: false; readonly key: number; readonly element: number };

export interface ListRead {
  readonly reader: number;
  readonly elements: readonly number[];
}

/** A long list is shown by its last elements, plus those that a sentence mentions. */
const SHOWN_TAIL_LENGTH = 8;

export class ProofLabels {
  readonly evidence: ProofEvidence;
  readonly recording: Recording;
  readonly #labelledTransactions: number[] = [];
  readonly #mentionedElements = new Set<number>();
  #lastReader: number | undefined;

  constructor(evidence: ProofEvidence) {
    this.evidence = evidence;
    this.recording = evidence.recording;
  }

  label(transaction: number): string {
    if (!this.#labelledTransactions.includes(transaction)) this.#labelledTransactions.push(transaction);
    return `T${this.tableRowIndex(transaction) + 1}`;
  }

  /** Notes that the proof rests on a read of this transaction. */
  noteReader(transaction: number): void {
    this.#lastReader = Math.max(this.#lastReader ?? -1, this.recording.begins.at(transaction));
  }

  /** The index of the invocation of the latest such transaction. Its result completes the anomaly. */
  get lastReader(): number | undefined {
    return this.#lastReader;
  }

  /** Returns the transaction's position in the table, or -1. */
  tableRowIndex(transaction: number): number {
    return this.#labelledTransactions.indexOf(transaction);
  }

  /** Formats an element, and keeps it visible in the table. */
  mentionElement(element: number): string {
    this.#mentionedElements.add(element);
    return this.#formatElement(element);
  }

  keyName(key: number): string {
    return this.recording.keys[key]!.name;
  }

  timing(transaction: number): Timing {
    return this.evidence.timings.get(this.recording.begins.at(transaction));
  }

  /** Returns the steps of a transaction, optionally only those on one key. Only committed transactions have reads. */
  accesses(transaction: number, onKey?: number): readonly KeyAccess[] {
    const { firstSteps, stepKeys, stepValues } = this.recording;
    const accesses: KeyAccess[] = [];
    for (let step = firstSteps.at(transaction); stepKeys.at(step) >= 0; step++) {
      const key = stepKeys.at(step);
      const value = stepValues.at(step);
      if (onKey !== undefined && key !== onKey) continue;
      accesses.push(
        value < 0
          ? { isRead: true, key, elements: this.#readResult(key, -1 - value) }
          : { isRead: false, key, element: value },
      );
    }
    return accesses;
  }

  /** Returns the elements that a transaction wrote to a key, in order. */
  writtenElements(transaction: number, key: number): readonly number[] {
    return this.accesses(transaction, key).flatMap((access) => (access.isRead ? [] : [access.element]));
  }

  reads(reader: number, key: number): readonly ListRead[] {
    if (this.recording.outcomes.at(reader) !== OK) return [];
    return this.accesses(reader, key).flatMap((access) =>
      access.isRead ? [{ reader, elements: access.elements }] : [],
    );
  }

  /** Returns a committed read of `key` that satisfies `fits`. Prefers transactions that are already in the table. */
  findRead(key: number, fits: (read: ListRead) => boolean): ListRead | undefined {
    const listed = this.#labelledTransactions.flatMap((reader) => this.reads(reader, key)).find(fits);
    if (listed !== undefined) return listed;
    for (let reader = 0; reader < this.recording.length; reader++) {
      const found = this.reads(reader, key).find(fits);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  buildTransactionTable(): readonly ProofTransaction[] {
    const { begins, ends, processes, outcomes, isRegisterHistory } = this.recording;
    return this.#labelledTransactions.map((transaction) => {
      const steps = this.accesses(transaction).map((access) =>
        access.isRead
          ? `read ${this.keyName(access.key)} → ${this.#formatList(access.elements)}`
          : `${isRegisterHistory ? 'write' : 'append'} ${this.#formatElement(access.element)} to ${this.keyName(access.key)}`,
      );
      const end = ends.at(transaction) < 0 ? null : ends.at(transaction);
      const outcome =
        outcomes.at(transaction) === OK ? '' : end === null ? ' (never answered)' : ' (not acknowledged)';
      return {
        begin: begins.at(transaction),
        end,
        process: processes.at(transaction),
        steps: `${this.evidence.predicates?.stepsText(begins.at(transaction)) ?? steps.join(', ')}${outcome}`,
        ...this.timing(transaction),
      };
    });
  }

  #readResult(key: number, read: number): readonly number[] {
    const { reads, irregularLists, keys, isRegisterHistory } = this.recording;
    const length = reads.at(read);
    if (isRegisterHistory) return length === 0 ? [] : [length - 1];
    return length < 0 ? irregularLists[-1 - length]! : keys[key]!.longestElements.slice(0, length);
  }

  /** `[1 2 3]`, or with omitted runs: `[12 more, 13 14]`. */
  #formatList(elements: readonly number[]): string {
    if (this.recording.isRegisterHistory)
      return elements.length === 0 ? 'null' : this.#formatElement(elements[0]!);
    let text = '';
    let omitted = 0;
    for (const [at, element] of elements.entries()) {
      if (at < elements.length - SHOWN_TAIL_LENGTH && !this.#mentionedElements.has(element)) {
        omitted++;
        continue;
      }
      if (omitted > 0) text += `${text === '' ? '' : ', '}${omitted} more, `;
      else if (text !== '') text += ' ';
      text += this.#formatElement(element);
      omitted = 0;
    }
    return `[${text}]`;
  }

  #formatElement(element: number): string {
    return displayValue(this.recording.values[element]!);
  }
}
