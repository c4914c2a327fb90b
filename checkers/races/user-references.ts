/**
 * Compares the replies of two users with those of references, in which they take turns at each step. A reply is *odd* if, unlike
 * every reference, it has the other user's name or token, lacks its own, or has a new status.
 *
 * A public feed is not odd, because the references show other users at the same place.
 */
import { groupBy } from './collections.ts';
import type { Difference } from './differences.ts';
import { sightingsOf, tokensOf, type Sighting } from './marks.ts';
import { isRefusal, ruleForgiving, type RuleName } from './rules.ts';
import { statusOf, type Pass, type Scenario, type Status, type Step, type Trial } from './trials.ts';

/** Worst first. */
export const HARMS = ['leak', 'lack', 'status'] as const;

interface UserReply {
  readonly status: Status;
  readonly sightings: readonly Sighting[];
  /** The placeholders for which it has taken a token that the other user has too. */
  readonly sharedTokens: readonly string[];
}

type Oddity = { readonly harm: (typeof HARMS)[number]; readonly difference?: Difference };

/** What the replies to one step have shown. */
export interface StepComparison {
  /** By user. */
  readonly oddities: readonly (readonly Oddity[])[];
  readonly forgiven: readonly RuleName[];
  /** Whether later steps may differ because of this one. */
  readonly isLast: boolean;
}

export const passesOf = (trial: Trial): readonly [Pass, Pass] => [trial, trial.partner!];

const lastNameOf = ({ path }: Sighting): string => path.slice(path.lastIndexOf('.') + 1);

export class UserReferences {
  readonly #scenario: Scenario;
  /** By step, and then by reference and user. */
  readonly #replies: readonly (readonly (readonly UserReply[])[])[];
  /** The names of the fields in which a read has shown the other user in place of its own, as `lastAuthor` does. */
  readonly #sharedNames: ReadonlySet<string>;

  constructor(scenario: Scenario, references: readonly Trial[]) {
    this.#scenario = scenario;
    this.#replies = scenario.steps.map((_, step) => references.map((trial) => this.#repliesOf(trial, step)));

    const reads = this.#replies.filter((_, step) => scenario.steps[step]!.isRead).flat(2);
    const replaced = reads.flatMap(({ sightings }) =>
      sightings.filter(
        ({ owner, place }) =>
          owner === 'other' && !sightings.some((one) => one.owner === 'own' && one.place === place),
      ),
    );
    this.#sharedNames = new Set(replaced.map(lastNameOf));
  }

  /** Returns the reads that ask for a user's data, but whose replies have no mark by which to tell whose data they are. */
  get anonymousReads(): readonly Step[] {
    return this.#scenario.steps.filter(({ isRead, isConstant }, step) => {
      const replies = this.#replies[step]!.flat().filter(({ status }) => Number(status) < 300);
      return (
        isRead &&
        !isConstant &&
        replies.length > 0 &&
        replies.every(({ sightings }) => sightings.length === 0)
      );
    });
  }

  usualStatus(step: number): Status {
    return this.#replies[step]![0]![0]!.status;
  }

  compare(trial: Trial, step: number): StepComparison {
    const replies = this.#repliesOf(trial, step);
    const statusesOf = (some: readonly UserReply[]): string =>
      some
        .map(({ status }) => status)
        .sort()
        .join();
    const forgiven: RuleName[] = [];
    const oddities = replies.map((reply) => this.#odditiesOf(reply, step, (rule) => forgiven.push(rule)));

    const isUsual = this.#replies[step]!.some((usual) => statusesOf(usual) === statusesOf(replies));
    if (oddities.flat().length === 0) return { oddities, forgiven, isLast: !isUsual };

    // The later steps are still compared if they can be, so that a known finding at this one hides no other.
    const { isRead, takes = false } = this.#scenario.steps[step]!;
    return { oddities, forgiven, isLast: takes || (!isUsual && !isRead) };
  }

  #repliesOf(trial: Trial, step: number): readonly UserReply[] {
    const passes = passesOf(trial);
    return passes.map((own, user) => {
      const other = passes[1 - user]!;
      const otherTokens = tokensOf(other, 0, step);
      return {
        status: statusOf(own.exchanges[step]),
        sightings: sightingsOf(this.#scenario.steps[step]!, step, own, other),
        sharedTokens: [...tokensOf(own, step, step)].flatMap(([token, name]) =>
          otherTokens.has(token) ? name : [],
        ),
      };
    });
  }

  #odditiesOf(reply: UserReply, at: number, forgive: (rule: RuleName) => void): readonly Oddity[] {
    const step = this.#scenario.steps[at]!;
    const all = this.#replies[at]!.flat();
    const usual = all.filter(({ status }) => status === reply.status);
    if (reply.status === 'not sent') return [];
    if (usual.length === 0) {
      const usualStatuses = new Set(all.map(({ status }) => status));
      const facts = {
        step,
        status: reply.status,
        usualStatuses,
        isRefusal: () => true,
        isRefusedInSomeOrder: () => [...usualStatuses].some(isRefusal),
        repeatsFirst: false,
        wasStruck: false,
      };
      const rule =
        ruleForgiving({ ...facts, isInOrder: false }) ?? ruleForgiving({ ...facts, isInOrder: true });
      if (rule !== undefined) forgive(rule);
      return rule === undefined ? [{ harm: 'status' }] : [];
    }

    const leaks = leaksOf(reply, usual);
    const lacks = lacksOf(reply, usual).filter(({ path }) => !leaks.some((leak) => leak.path === path));
    const odd = [...leaks, ...lacks];
    // A write may read such a field for its reply after the other user has changed it.
    if (!step.isRead && odd.length > 0 && odd.every((one) => this.#sharedNames.has(lastNameOf(one))))
      return (forgive('latest user'), []);
    // A refusal with status 200 lacks the user's name.
    if (leaks.length === 0 && lacks.length > 0 && step.refused?.includes(Number(reply.status)))
      return (forgive('refusal'), []);

    // Equal requests may get equal tokens, for example if those depend on the time.
    const shared = reply.sharedTokens.filter(
      (name) => !step.isConstant && !usual.some(({ sharedTokens }) => sharedTokens.includes(name)),
    );
    const oddities = [
      ...leaks.map((leak) => describeLeak(leak, usual)),
      ...shared.map((name): Oddity => ({
        harm: 'leak',
        difference: { path: name, actual: 'the same for both users', expected: 'one for each' },
      })),
      ...lacks.map(({ path, mark }): Oddity => ({
        harm: 'lack',
        difference: { path, actual: `lacks its own ${mark}`, expected: `its own ${mark}` },
      })),
    ];
    return groupBy(oddities, (one) => JSON.stringify(one)).map(([first]) => first!);
  }
}

/** A reply that shows other users somewhere may show them at new places. So there, only the places of its own marks count. */
function leaksOf({ sightings }: UserReply, usual: readonly UserReply[]): readonly Sighting[] {
  const known = usual.flatMap((reply) => reply.sightings);
  const publicPlaces = new Set(known.filter(({ owner }) => owner !== 'own').map(({ place }) => place));
  const places = new Set(known.map(({ place }) => place));
  return sightings.filter(
    ({ owner, place }) =>
      owner === 'other' && !publicPlaces.has(place) && (publicPlaces.size === 0 || places.has(place)),
  );
}

function lacksOf(reply: UserReply, usual: readonly UserReply[]): readonly Sighting[] {
  const has = ({ sightings }: UserReply, { mark, path }: Sighting): boolean =>
    sightings.some((one) => one.owner === 'own' && one.mark === mark && one.path === path);
  return usual[0]!.sightings.filter((one) => !has(reply, one) && usual.every((other) => has(other, one)));
}

function describeLeak({ path, place, mark }: Sighting, usual: readonly UserReply[]): Oddity {
  const own = usual[0]!.sightings.find((one) => one.place === place && one.owner === 'own');
  const expected = own === undefined ? 'no other user' : `its own ${own.mark}`;
  return { harm: 'leak', difference: { path, actual: `the other user's ${mark}`, expected } };
}
