/** One pass over a history of sets that only grow. A read shows all that it sees, so the additions need no order. */
import { countLeading } from '../sorted.ts';
import { Evidence, type SourceChoice } from './evidence.ts';
import type { Guarantee } from './guarantees.ts';
import { elementsOf, type Access, type SessionHistory } from './history.ts';

export function examineSets(history: SessionHistory, choice: SourceChoice): Evidence {
  const pass = new SetPass(history, choice);
  for (const access of history.successes) pass.visit(access);
  return pass.evidence;
}

class SetPass {
  readonly evidence: Evidence;
  readonly #choice: SourceChoice;
  /** By addition: the id of the last read that contained its element. */
  readonly #shownBy: Int32Array;
  /** By key and session: the last read, with the first addition of each of its elements. */
  readonly #lastReads: readonly Map<number, { readonly read: Access; readonly shown: readonly Access[] }>[];

  constructor(history: SessionHistory, choice: SourceChoice) {
    this.evidence = new Evidence(history);
    this.#choice = choice;
    this.#shownBy = new Int32Array(history.length).fill(-1);
    this.#lastReads = Array.from(history.keys, () => new Map());
  }

  visit(access: Access): void {
    const { causes } = this.evidence;
    if (access.read !== undefined) this.#visitRead(access);
    if (!causes.has(access)) causes.add(access);
  }

  #visitRead(read: Access): void {
    const { causes } = this.evidence;
    const lastReads = this.#lastReads[read.key.id]!;
    const earlier = lastReads.get(read.session);
    lastReads.set(read.session, { read, shown: this.#addSources(read) });

    const seesOwn = this.#require('read-your-writes', read, causes.ownWrites(read));
    const seesEarlier = this.#require('monotonic-reads', read, earlier?.shown ?? [], earlier?.read);
    if (seesOwn && seesEarlier) this.#require('causal', read, causes.allWrites(read));
  }

  /** Returns the first addition of each element. */
  #addSources(read: Access): readonly Access[] {
    const { evidence } = this;
    const shown: Access[] = [];
    const lastBySession = new Map<number, Access>();

    for (const element of elementsOf(read.read!)!) {
      const additions = read.key.writesOf(element);
      const begun = countLeading(additions, ({ start }) => start < read.end);
      if (begun === 0) {
        evidence.addUnwritten(read, element);
        continue;
      }

      shown.push(additions[0]!);
      for (let at = 0; at < begun; at++) this.#shownBy[additions[at]!.id] = read.id;
      evidence.hasChoices ||= begun > 1;
      const source = additions[this.#choice === 'latest' ? begun - 1 : 0]!;
      if (begun > 1 && this.#choice === 'forced') evidence.readsWithoutSource.add(read);
      else if (source.id > (lastBySession.get(source.session)?.id ?? -1))
        lastBySession.set(source.session, source);
    }

    for (const source of lastBySession.values()) {
      // An addition may still be in progress, but its causes ended before it began.
      this.visit(source);
      evidence.causes.addSource(read, source);
    }
    return shown;
  }

  /** Requires that `read` contains the elements of `additions`, and returns whether it does. */
  #require(guarantee: Guarantee, read: Access, additions: readonly Access[], earlierRead?: Access): boolean {
    if (additions.length > 0) this.evidence.obligedReads[guarantee]++;

    const missed = additions.filter(({ id }) => this.#shownBy[id] !== read.id);
    for (const write of missed)
      this.evidence.addMiss(guarantee, { read, write, earlierRead, source: undefined });
    return missed.length === 0;
  }
}
