/**
 * The current term and vote. They must survive a crash and must be on disk before the node sends anything that depends
 * on them (paper, figure 2, "Persistent state"; thesis §3.8).
 */
import type { Disk, DiskToken, Json, NodeId } from '../contract.ts';
import { DurableValue } from '../kit/durable-value.ts';
import { isCount, isObject } from '../../history/json.ts';

type TermAndVote = { readonly term: number; readonly vote: NodeId | null };

export class HardState {
  readonly #isPersistent: boolean;
  readonly #durableValue: DurableValue<TermAndVote>;
  #termAndVote: TermAndVote = { term: 0, vote: null };

  constructor(disk: Disk, persistent: boolean) {
    this.#durableValue = new DurableValue<TermAndVote>(disk, 'vote', isTermAndVote, this.#termAndVote);
    this.#isPersistent = persistent;
  }

  get term(): number {
    return this.#termAndVote.term;
  }

  get vote(): NodeId | null {
    return this.#termAndVote.vote;
  }

  /** Loads term and vote from disk. `lastLogTerm` is a lower bound for the term. Throws `CorruptFile`. */
  recover(lastLogTerm: number): void {
    this.#termAndVote = { term: lastLogTerm, vote: null };
    if (!this.#isPersistent || !this.#durableValue.recover()) return;
    if (this.#durableValue.value.term >= lastLogTerm) this.#termAndVote = this.#durableValue.value;
  }

  set(term: number, vote: NodeId | null): void {
    if (term === this.term && vote === this.vote) return;
    this.#termAndVote = { term, vote };
    if (this.#isPersistent) this.#durableValue.set(this.#termAndVote);
  }

  get isSaved(): boolean {
    return this.#durableValue.isSaved;
  }

  /** Calls `callback` once all changes so far are durable: immediately, or from a later call to `onDiskCompletion`. */
  whenSaved(callback: () => void): void {
    this.#durableValue.whenSaved(callback);
  }

  /** Handles a disk completion. Returns whether the token belongs to this file. */
  onDiskCompletion(token: DiskToken): boolean {
    return this.#durableValue.onDiskCompletion(token);
  }
}

function isTermAndVote(json: Json | undefined): json is TermAndVote {
  return isObject(json) && isCount(json.term) && (json.vote === null || typeof json.vote === 'string');
}
