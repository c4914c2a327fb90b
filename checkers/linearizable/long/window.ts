/**
 * The operations of one key that lead up to a suspected violation, in bounded memory.
 *
 * If all operations fit, the window is the key's history. Otherwise the window starts at a completed write, which
 * makes the earlier state irrelevant. An operation that overlaps that write may have taken effect before it, so
 * the window treats its outcome as unknown. Every earlier operation of unknown outcome is kept. Any
 * linearization of the history therefore yields one of the window, and a violation in the window is real.
 */
import type { Op } from '../../../history/op.ts';
import type { OperationReader, Output } from '../operations.ts';
import type { KeyModel, TailOperation } from './tail.ts';

export interface WindowEntry {
  readonly invocation: Op;
  readonly completion: Op | undefined;
  /** Undefined if the outcome is unknown. */
  readonly output: Output | undefined;
}

export class CounterexampleWindow {
  readonly #model: KeyModel;
  readonly #reader: OperationReader;
  readonly #size: number;
  /** The state that the blocked operation observed, if it observed one. */
  readonly #observedState: { readonly state: unknown } | undefined;
  readonly #unknownOperations: WindowEntry[] = [];
  /** Operations of known outcome, in order of completion. */
  #knownOperations: WindowEntry[] = [];
  /** Index of the last completion that was discarded. */
  #lastDiscardedIndex = -1;
  /** The last discarded write of the observed state, which shows where a stale value came from. */
  #lastDiscardedWrite: WindowEntry | undefined;

  /** Keeps between `size` and twice `size` operations of known outcome. */
  constructor(model: KeyModel, reader: OperationReader, size: number, blocked: TailOperation | undefined) {
    this.#model = model;
    this.#reader = reader;
    this.#size = size;
    const effect = blocked && model.effect?.(blocked.input, blocked.output);
    if (effect?.kind === 'read') this.#observedState = { state: effect.state };
    else if (effect?.kind === 'cas') this.#observedState = { state: effect.from };
  }

  add(entry: WindowEntry): void {
    if (entry.output === undefined) {
      if (!this.#reader.isPure(this.#reader.inputOf(entry.invocation))) this.#unknownOperations.push(entry);
      return;
    }
    if (this.#knownOperations.length >= 2 * this.#size)
      this.#discardOldest(this.#knownOperations.length - this.#size);
    this.#knownOperations.push(entry);
  }

  /** Returns no entries if operations were discarded and none of the remaining ones is a write to start from. */
  entries(): readonly WindowEntry[] {
    if (this.#lastDiscardedIndex < 0) return [...this.#knownOperations, ...this.#unknownOperations];
    const start = this.#knownOperations.find(
      (entry) => entry.invocation.index > this.#lastDiscardedIndex && this.#effectOf(entry)?.kind === 'write',
    );
    if (start === undefined) return [];
    this.#discardOldest(
      this.#knownOperations.findIndex(({ completion }) => completion!.index > start.invocation.index),
    );
    const knownEntries = this.#knownOperations.flatMap((entry): WindowEntry[] => {
      const kind = this.#effectOf(entry)?.kind;
      if (entry.invocation.index > start.completion!.index || kind === 'write') return [entry];
      return kind === 'read' || kind === 'reject' ? [] : [{ ...entry, output: undefined }];
    });
    return [
      ...(this.#lastDiscardedWrite ? [this.#lastDiscardedWrite] : []),
      ...knownEntries,
      ...this.#unknownOperations,
    ];
  }

  #discardOldest(count: number): void {
    const equal = this.#model.equal ?? Object.is;
    for (const entry of this.#knownOperations.slice(0, count)) {
      this.#lastDiscardedIndex = entry.completion!.index;
      const effect = this.#observedState && this.#effectOf(entry);
      if (effect?.kind === 'write' && equal(effect.state, this.#observedState!.state))
        this.#lastDiscardedWrite = entry;
    }
    this.#knownOperations = this.#knownOperations.slice(count);
  }

  #effectOf({ invocation, output }: WindowEntry): ReturnType<NonNullable<KeyModel['effect']>> {
    return this.#model.effect?.(this.#reader.inputOf(invocation), output);
  }
}
