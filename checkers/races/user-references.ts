/**
 * Compares the replies of two users with those of references, in which they take turns at each step. Either may be first at any step, so
 * a reply is *odd* only in a path in which it differs from that of every user of every reference.
 */
import { differencesOf, differingPathsOf, type Difference } from './differences.ts';
import { measuredFieldsOf } from './durations.ts';
import type { Field } from './fields.ts';
import { OTHER, OWN } from './names.ts';
import type { Order } from './order.ts';
import { Outcomes } from './outcomes.ts';
import { ruleForgivingEither, type RuleName } from './rules.ts';
import { labelOf, type Scenario, type Status, type Step, type Trial } from './trials.ts';
import { passesOf, SHARED } from './user-passes.ts';
import type { StepView } from './views.ts';

/** Worst first. */
export const HARMS = ['leak', 'lack', 'status'] as const;
/** With so many references, a path in which more than this share of them is odd itself is taken for a random choice. */
export const RANDOM = { references: 12, share: 0.1 } as const;

type Oddity = { readonly harm: (typeof HARMS)[number]; readonly difference?: Difference };

/** What the replies to one step have shown. */
export interface StepComparison {
  /** By user. */
  readonly oddities: readonly (readonly Oddity[])[];
  readonly forgiven: readonly RuleName[];
  /** Whether later steps may differ because of this one. */
  readonly isLast: boolean;
}

/** What the references show at one step. */
interface Usual {
  readonly order: Order;
  /** By reference, and then by user. */
  readonly replies: readonly (readonly StepView[])[];
  /** The paths in which some reference is odd beside the others, and those in which too many are. */
  readonly unsteady: readonly string[];
  readonly random: readonly string[];
}

const overlaps = (one: string, other: string): boolean =>
  [one, other].includes('') || `${one}.`.startsWith(`${other}.`) || `${other}.`.startsWith(`${one}.`);
const isAmong = (path: string, paths: readonly string[]): boolean =>
  paths.some((other) => overlaps(path.replaceAll('[]', ''), other.replaceAll('[]', '')));

/** Returns the paths in which a reply differs from all `others` with its status, and the nearest of those. */
function oddPathsOf(
  reply: StepView,
  others: readonly StepView[],
): { readonly paths: readonly string[]; readonly nearest: StepView | undefined } {
  const alike = others.filter(({ status }) => status === reply.status);
  if (alike.some(({ compared }) => compared === reply.compared)) return { paths: [], nearest: reply };

  const all = [...new Map(alike.map((one) => [one.compared, one])).values()]
    .map((other) => ({ other, paths: differingPathsOf(reply.content, other.content) }))
    .sort((a, b) => a.paths.length - b.paths.length);
  const paths = all[0]?.paths.filter((path) => all.every((one) => isAmong(path, one.paths))) ?? [];
  return { paths, nearest: all[0]?.other };
}

const countOf = (role: string, { own }: StepView): number =>
  (JSON.stringify(own) ?? '').split(role).length - 1;

export class UserReferences {
  readonly #scenario: Scenario;
  readonly #passes: readonly (readonly Trial[])[];
  /** By whether it masks each value on which the references only sometimes disagree. */
  readonly #outcomes = new Map<boolean, Outcomes>();
  readonly #usual: Usual[] = [];

  constructor(scenario: Scenario, references: readonly Trial[]) {
    this.#scenario = scenario;
    this.#passes = references.map((trial) => passesOf(scenario, trial));
  }

  /** Returns the reads that ask for a user's data, but whose replies do not tell whose data they are, at any place in the list. */
  get anonymousReads(): readonly Step[] {
    const { steps } = this.#scenario;
    const repliesTo = (read: Step): readonly StepView[] =>
      steps
        .flatMap((one, step) => (labelOf(one) === labelOf(read) ? this.#usualAt(step).replies.flat() : []))
        .filter(({ status }) => Number(status) < 300);
    return steps.filter((read) => {
      const replies = read.isRead && !read.isConstant && !read.isBaseline ? repliesTo(read) : [];
      return replies.length > 0 && replies.every((reply) => countOf(OWN, reply) === 0);
    });
  }

  usualStatus(step: number): Status {
    return this.#usualAt(step).replies[0]![0]!.status as Status;
  }

  /** Returns whether the references have stopped giving new replies to a step. */
  isSettled(step: number): boolean {
    return this.#passes.length >= RANDOM.references || this.isSteady(step);
  }

  /** Returns whether each reply to a step occurs in two references. */
  isSteady(step: number): boolean {
    return this.#usualAt(step).unsteady.length === 0;
  }

  /** Returns the measured durations at a step. `trial` has had a fast clock there, and otherwise repeats the first reference. */
  durationsAt(trial: Trial, step: number): ReadonlyMap<Field, readonly number[]> {
    const passes = passesOf(this.#scenario, trial);
    const actsAlike = [...this.#scenario.steps.keys()].every((at) =>
      this.compare(passes, at)
        .oddities.flat()
        .every(({ harm }) => at === step && harm === 'lack'),
    );
    return actsAlike
      ? measuredFieldsOf(this.#outcomesOf(false), passes[0], this.#passes[0]![0]!, [step])
      : new Map();
  }

  /** `passes` come from `passesOf`. */
  compare(passes: readonly Trial[], step: number): StepComparison {
    const { order, replies: usual } = this.#usualAt(step);
    const { isRead, isBaseline, takes = false } = this.#scenario.steps[step]!;
    if (isBaseline) return { oddities: [[], []], forgiven: [], isLast: false };

    const replies = passes.map((pass) => order.view(pass)[step]!);
    const forgiven: RuleName[] = [];
    const oddities = passes.map((pass, user) => {
      const odd = this.#odditiesOf(replies[user]!, step, (rule) => forgiven.push(rule));
      const first = pass.exchanges[step]?.first;
      if (first === undefined || odd.length === 0) return odd;

      // A read that counts itself differs only because it was repeated.
      const atFirst = order.view({ ...pass, exchanges: pass.exchanges.with(step, first) })[step]!;
      const { paths, nearest } = oddPathsOf(atFirst, usual.flat());
      return odd.filter(
        ({ harm, difference }) =>
          harm !== 'lack' || nearest === undefined || isAmong(difference!.path, paths),
      );
    });

    const statusesOf = (some: readonly StepView[]): string =>
      some
        .map(({ status }) => status)
        .sort()
        .join();
    const isUsual = usual.some((some) => statusesOf(some) === statusesOf(replies));
    if (oddities.flat().length === 0)
      return { oddities, forgiven, isLast: !isUsual || forgiven.includes('refusal') };

    // The later steps are still compared if they can be, so that a known finding at this one hides no other.
    return { oddities, forgiven, isLast: takes || (!isUsual && !isRead) };
  }

  #odditiesOf(reply: StepView, at: number, forgive: (rule: RuleName) => void): readonly Oddity[] {
    const { steps, forgivesErrors } = this.#scenario;
    const step = steps[at]!;
    const status = reply.status as Status;
    const { replies, random } = this.#usualAt(at);
    const usual = replies.flat();
    if (status === 'not sent') return [];

    const { paths, nearest } = oddPathsOf(reply, usual);
    if (nearest === undefined) {
      const usualStatuses = new Set(usual.map((one) => one.status));
      const facts = { step, status, usualStatuses, forgivesErrors };
      const rule = ruleForgivingEither({ ...facts, isRefusal: () => true, repeatsFirst: false });
      if (rule !== undefined) forgive(rule);
      return rule === undefined ? [{ harm: 'status' }] : [];
    }
    if (paths.length === 0) return [];

    const showsOther = usual.every((one) => countOf(OTHER, one) < countOf(OTHER, reply));
    const oddities = differencesOf(reply, nearest)
      .filter(({ path }) => paths.includes(path))
      .map((difference): Oddity => {
        const isLeak = showsOther || difference.actual.includes(SHARED);
        return { harm: isLeak ? 'leak' : 'lack', difference };
      })
      .filter(
        ({ difference }) =>
          !isAmong(difference!.path, random) ||
          (showsOther && usual.every((one) => countOf(OTHER, one) === 0)),
      );

    // Forms and GraphQL refuse with the status of a success.
    if (oddities[0]?.harm === 'lack' && !step.isRead && step.refused?.includes(Number(status)))
      return (forgive('refusal'), []);
    return oddities;
  }

  /** Each new process may count from the same number, so only the other references show what is generated. */
  #outcomesOf(hidesRandom: boolean): Outcomes {
    const warm = this.#passes.flat().filter(({ isCold }) => !isCold);
    return this.#outcomes.getOrInsertComputed(
      hidesRandom,
      () => new Outcomes(this.#scenario, warm, hidesRandom),
    );
  }

  #usualAt(step: number): Usual {
    if (this.#usual[step] !== undefined) return this.#usual[step];

    const exact = this.#learn(step, false);
    return (this.#usual[step] = exact.random.length > 0 ? this.#learn(step, true) : exact);
  }

  #learn(step: number, hidesRandom: boolean): Usual {
    const order = this.#outcomesOf(hidesRandom).orders[0]!;
    const replies = this.#passes.map((passes) => passes.map((pass) => order.view(pass)[step]!));
    const odd = replies.map((own, at) =>
      own.flatMap((one) => oddPathsOf(one, replies.toSpliced(at, 1).flat()).paths),
    );
    const unsteady = [...new Set(odd.flat())];
    const isRandom = (path: string): boolean =>
      odd.filter((paths) => isAmong(path, paths)).length > RANDOM.share * replies.length;
    return {
      order,
      replies,
      unsteady,
      random: replies.length < RANDOM.references ? [] : unsteady.filter(isRandom),
    };
  }
}
