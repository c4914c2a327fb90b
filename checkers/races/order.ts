/** What the repeats of one order show: its outcomes, and the counts that no single reply has. */
import type { Json } from '../../history/op.ts';
import type { Field } from './fields.ts';
import type { MaskContext, MaskedOrder, Masks } from './masks.ts';
import { countShared, learnRelations, type Relation } from './relations.ts';
import { scalarsOf, type Values } from './samples.ts';
import type { Trial } from './trials.ts';
import { isIdName } from './values.ts';
import type { View, Viewer } from './views.ts';

const OWN_ID = /^json\._?id$/i;
/** The names of credentials and of versions. */
const PERSONAL_NAME =
  /session|token|nonce|secret|[cx]srf|jwt|cookie|auth(?!or)|(^|_)sid$|code=|etag|version|revision|^_?rev(_?id)?$/i;

const queryOf = (target: Json): string => String(target).replace(/^[^?#]*/, '');

/** A difference that no single reply shows. */
export interface Shortfall {
  readonly step: number;
  /** Without these, the counts are those of the baseline's items that are gone. */
  readonly fields?: Relation['fields'];
  readonly count: number;
  readonly expected: number;
}

/** Returns whether a trial has more distinct values in a field than the references do, such as two IDs in place of one. */
export const isSurplus = ({ fields, count, expected }: Shortfall): boolean =>
  fields !== undefined && count > expected;

interface Parts extends MaskedOrder {
  readonly context: MaskContext;
  readonly viewer: Viewer;
  /** The fields whose generated values are counted. */
  readonly counted: readonly Field[];
}

export class Order {
  /** The racers, in sequence. */
  readonly racers: readonly number[];
  readonly repeats: readonly Trial[];
  readonly masks: Masks;
  /** One view of each distinct outcome. */
  readonly outcomes: readonly View[];
  readonly #context: MaskContext;
  readonly #viewer: Viewer;
  readonly #views = new WeakMap<Trial, View>();
  readonly #relations: readonly Relation[];
  /** For a duplicate: how many distinct values both racers return in each generated field, such as one ID for an idempotent request. */
  readonly #racerCounts: readonly Relation[];
  /** By step: how many of the baseline's items are gone, if all repeats agree. */
  readonly #lost: ReadonlyMap<number, number>;

  constructor({ order, repeats, masks, context, viewer, counted }: Parts) {
    this.racers = order;
    this.repeats = repeats;
    this.masks = masks;
    this.#context = context;
    this.#viewer = viewer;

    const textOf = (view: View): string =>
      view.map(({ status, unsorted }) => `${status} ${unsorted}`).join('\n');
    const views = repeats.map((trial) => this.view(trial));
    this.outcomes = [...new Map(views.map((view) => [textOf(view), view])).values()];

    const values = repeats.map((trial) => context.scalars.get(trial)!);
    const { isDuplicate, racers } = context.parts.scenario;
    const ofRacers = masks.varying.filter(({ step, isPage }) => isDuplicate && step === racers[0] && !isPage);
    this.#relations = learnRelations(values, counted);
    this.#racerCounts = ofRacers.flatMap((field) => learnRelations(values, [field]));

    const [first, ...others] = repeats.map((trial) => context.parts.of(trial).lost);
    this.#lost = new Map(
      [...first!.entries()].filter(
        ([step, count]) => count >= 0 && others.every((one) => one[step] === count),
      ),
    );
  }

  /** Returns any trial under the masks of this order. */
  view(trial: Trial): View {
    return this.#views.getOrInsertComputed(trial, () => this.#viewer.view(trial, this.masks));
  }

  /**
   * Says what two values in place of one mean. Two reads that miss a cache may each get a signed URL, and two equal writes may each get
   * a session or an ETag. But a write that returns two IDs has created two things.
   */
  meaningOf({ fields }: Shortfall, trial: Trial): 'two things' | 'harmless' | 'doubtful' {
    const [field] = fields!;
    const { parts } = this.#context;
    const { takenIds = [], takenSecrets = [], isRead } = parts.scenario.steps[field.step]!;
    if (field.isSelected || OWN_ID.test(field.path) || takenIds.includes(field.path)) return 'two things';

    // A redirect may carry a credential in its query.
    const names = field.path === 'location' ? scalarsOf(parts, trial).get(field)!.map(queryOf) : [field.name];
    if (isRead || takenSecrets.includes(field.path) || names.some((name) => PERSONAL_NAME.test(name)))
      return 'harmless';
    return isIdName(field.name) || field.path === 'location' ? 'two things' : 'doubtful';
  }

  /** If every repeat has found the same number of earlier items, they say nothing about a trial that has found another. */
  #startsAlike(trial: Trial, step: number): boolean {
    const countOf = (one: Trial): number | undefined => this.#context.parts.of(one).earlier[step];
    const usual = new Set(this.repeats.map(countOf));
    return usual.size > 1 || usual.has(countOf(trial));
  }

  /**
   * Small IDs can be equal by chance, so in general only a count below that of the order is a difference. But if the racers of a
   * duplicate return more distinct values than in turn, each may have created what only the first should.
   */
  shortfallsOf(trial: Trial, isCompared: (step: number) => boolean): readonly Shortfall[] {
    const { parts } = this.#context;
    const losses = [...this.#lost]
      .map(([step, expected]) => ({ step, expected, count: parts.of(trial).lost[step] ?? 0 }))
      .filter(
        ({ step, count, expected }) =>
          isCompared(step) && count !== expected && this.#startsAlike(trial, step),
      );

    let values: Values | undefined;
    const countsOf = (relations: readonly Relation[]): readonly Shortfall[] =>
      relations
        .filter(({ fields }) => fields.every(({ step }) => isCompared(step)))
        .map(({ fields, count: expected }) => ({
          step: Math.max(...fields.map(({ step }) => step)),
          fields,
          expected,
          count: countShared((values ??= scalarsOf(parts, trial)), fields),
        }));
    const lacks = countsOf(this.#relations).filter(({ count, expected }) => count < expected);
    return [...losses, ...lacks, ...countsOf(this.#racerCounts).filter(isSurplus)];
  }
}
