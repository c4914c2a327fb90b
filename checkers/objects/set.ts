/**
 * Checks that the final read of a set contains every acknowledged element and nothing unexpected. Only the last-invoked
 * successful read is checked, and it must follow the final-reads marker if there is one. `set-full.ts` checks every
 * read.
 *
 * - *ok*: in the read, and an add may have put it there.
 * - *recovered*: ok, but no add is known to have succeeded.
 * - *lost*: missing, although an add succeeded before the read was invoked.
 * - *unexpected*: in the read, although no add was invoked before the read completed.
 * - *refused*: in the read, although every add failed. A `fail` means no effect (`op.ts`), so this is a violation
 *   unless `refused: 'report'` is set.
 * - *duplicated*: in the read more than once.
 *
 * An add that had not completed when the read was invoked may or may not be in the read. If such an add succeeded and
 * is missing, the read was not final: the element is *unproven* and the verdict is `unknown`.
 *
 * Functions: `add` takes the element, `read` returns all elements. `details`: `SetDetails`.
 */
import {
  anomalyOfProof,
  proveLoss,
  proveNoSource,
  type ElementProof,
  type ElementProofs,
} from './element-proofs.ts';
import type { Json, Op } from '../../history/op.ts';
import { invalidResultFields } from '../anomalies.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';
import { elementsReadBy, TrackedElement, ElementTable } from './set-elements.ts';

export const SET_FUNCTIONS = ['add', 'read'] as const;

export interface SetOptions {
  /** How to treat a read element whose adds all failed. Defaults to `violation`. */
  readonly refused?: 'violation' | 'report';
  /** Returns whether the loss of an element is allowed. */
  readonly mayBeLost?: (loss: ElementLoss) => boolean;
}

/** Op indices: the add's invocation, the completion that first showed the element, and an op of the read that lacks it. */
export interface ElementLoss {
  readonly added: number;
  readonly known: number;
  readonly missed: number;
}

export type SetDetails = ElementProofs & {
  /** The numbers of elements with an attempted add and with an acknowledged add. */
  readonly attempted: number;
  readonly acknowledged: number;
  /** The invocation index of the checked read, or null if there is none. */
  readonly read: number | null;
  readonly ok: number;
  readonly recovered: TruncatedList<Json>;
  readonly lost: TruncatedList<Json>;
  readonly unexpected: TruncatedList<Json>;
  readonly refused: TruncatedList<Json>;
  readonly duplicated: TruncatedList<Json>;
  readonly unproven: TruncatedList<Json>;
  /** The number of missing elements that `mayBeLost` allows. Absent if there are none. */
  readonly excused?: number;
};

export function createSetChecker(options: SetOptions = {}): PerObjectChecker {
  return new PerObjectChecker({ name: 'set', functions: SET_FUNCTIONS, judge: () => new SetJudge(options) });
}

interface SetRead {
  readonly invocationIndex: number;
  readonly completionIndex: number;
  readonly content: readonly Json[];
}

class SetJudge implements ObjectJudge<SetDetails> {
  readonly #options: SetOptions;
  readonly #elements = new ElementTable((value) => new TrackedElement(value));
  #lastRead: SetRead | undefined;
  #unapplied: number | string | undefined;

  constructor(options: SetOptions) {
    this.#options = options;
  }

  onInvocation(invocation: Op): void {
    if (invocation.f === 'add') this.#elements.elementAddedBy(invocation).recordAddInvocation(invocation);
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'add') {
      this.#elements.elementAddedBy(invocation).recordAddCompletion(invocation.index, completion);
    } else if (completion.type === 'ok') {
      const content = elementsReadBy(completion);
      if (invocation.index < (this.#lastRead?.invocationIndex ?? 0)) return;
      this.#lastRead = { invocationIndex: invocation.index, completionIndex: completion.index, content };
    }
  }

  onUnappliedWrite(value: Json): void {
    this.#unapplied = identityKey(value);
  }

  finish(finalReads: number | undefined): Judgement<SetDetails> {
    const { details, lost } = this.#classify();
    const unknown = (summary: string): Judgement<SetDetails> => ({
      ...TOO_FEW_OPERATIONS,
      summary,
      details,
    });
    if (details.read === null) return unknown('the set was never read');
    if (finalReads !== undefined && details.read < finalReads) return unknown('no final read succeeded');
    const proofs = this.#proofsOf(details, lost, this.#lastRead!);
    if (proofs.length > 0)
      return { ...invalidResultFields(proofs.map(anomalyOfProof)), details: { ...details, proofs } };
    if (details.acknowledged === 0) return unknown('no add was acknowledged');
    const unproven = details.unproven.count;
    if (unproven > 0) return unknown(`the last read was invoked before ${plural(unproven, 'add')} succeeded`);
    return { ...valid(details.acknowledged), summary: summaryOf(details), details };
  }

  #proofsOf(details: SetDetails, lost: readonly Json[], read: SetRead): ElementProof[] {
    const losses = lost.map((element) => ({
      element,
      write: this.#elements.getOrCreate(element).acknowledgedAdds[0],
    }));
    const unsourced = (name: 'unexpected' | 'refused'): ElementProof[] => {
      const { count, first } = details[name];
      return count === 0 ? [] : [proveNoSource(name, count, this.#elements.getOrCreate(first[0]!), read)];
    };
    const duplicates = details.duplicated.first.slice(0, 1).map((element): ElementProof => ({
      class: 'duplicated',
      count: details.duplicated.count,
      element,
      times: read.content.filter((value) => identityKey(value) === identityKey(element)).length,
      reads: [read.invocationIndex],
    }));

    return [
      ...(lost.length === 0 ? [] : [proveLoss(losses, read.invocationIndex)]),
      ...unsourced('unexpected'),
      ...duplicates,
      ...(this.#options.refused === 'report' ? [] : unsourced('refused')),
    ];
  }

  #classify(): { readonly details: SetDetails; readonly lost: readonly Json[] } {
    const read = this.#lastRead ?? { invocationIndex: Infinity, completionIndex: Infinity, content: [] };
    const present = new Map<number | string, Json>();
    const found: Record<
      'ok' | 'recovered' | 'unexpected' | 'refused' | 'duplicated' | 'lost' | 'unproven',
      Json[]
    > = {
      ok: [],
      recovered: [],
      unexpected: [],
      refused: [],
      duplicated: [],
      lost: [],
      unproven: [],
    };
    const duplicates = new Set<number | string>();
    for (const value of read.content) {
      const id = identityKey(value);
      if (present.has(id) && !duplicates.has(id)) {
        duplicates.add(id);
        found.duplicated.push(value);
      }
      present.set(id, value);
    }
    let attempted = 0;
    let acknowledged = 0;
    let excused = 0;
    for (const element of this.#elements.elements()) {
      attempted++;
      const { value, firstAcknowledgedAddIndex: mustBeFrom } = element;
      if (mustBeFrom === Infinity) continue;
      acknowledged++;
      if (!this.#lastRead || present.has(identityKey(value)) || identityKey(value) === this.#unapplied)
        continue;
      const loss = { added: element.firstPossibleAddIndex, known: mustBeFrom, missed: read.completionIndex };
      if (this.#options.mayBeLost?.(loss)) excused++;
      else (mustBeFrom < read.invocationIndex ? found.lost : found.unproven).push(value);
    }
    for (const value of present.values()) {
      const provenance = this.#elements.getOrCreate(value).provenance(read.completionIndex);
      if (provenance === 'added' || provenance === 'recovered') found.ok.push(value);
      if (provenance === 'recovered') found.recovered.push(value);
      if (provenance === 'refused') found.refused.push(value);
      if (provenance === 'phantom' || provenance === 'early') found.unexpected.push(value);
    }
    const show = (value: Json): Json => value;
    const details: SetDetails = {
      attempted,
      acknowledged,
      read: this.#lastRead?.invocationIndex ?? null,
      ok: found.ok.length,
      recovered: toTruncatedList(found.recovered, show),
      lost: toTruncatedList(found.lost, show),
      unexpected: toTruncatedList(found.unexpected, show),
      refused: toTruncatedList(found.refused, show),
      duplicated: toTruncatedList(found.duplicated, show),
      unproven: toTruncatedList(found.unproven, show),
      ...(excused > 0 && { excused }),
    };
    return { details, lost: found.lost };
  }
}

function summaryOf({ attempted, acknowledged, ok, recovered, excused }: SetDetails): string {
  const countText = `${plural(acknowledged, 'acknowledged element')} of ${attempted}`;
  const lost = excused === undefined ? 'nothing lost' : `${excused} lost within \`durableAfter\``;
  return `${lost} of ${countText}; ${ok} read, ${recovered.count} of them recovered`;
}
