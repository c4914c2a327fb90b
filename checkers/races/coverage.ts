/** Collects, across the scenarios of a run, what a pass has not compared or has forgiven. */
import { joinWithAnd, plural } from '../../history/wording.ts';
import type { OwnCaveat } from '../caveats.ts';
import { BlindSpots } from './blind-spots.ts';
import { addTo, keysWithout } from './collections.ts';
import type { JudgedForm, Judgement } from './judgement.ts';
import type { MaskKind } from './masks.ts';
import { notJudged } from './obstacles.ts';
import type { ProofRow } from './proof.ts';
import { RULE_NAMES, ruleOf, type RuleName } from './rules.ts';
import {
  hasSucceeded,
  isExtraKind,
  kindOf,
  labelOf,
  lagOf,
  orderOf,
  SHARING,
  type Scenario,
} from './trials.ts';

const MAX_LISTED_PATHS = 8;

export type MaskedPath = { readonly do: string; readonly path: string; readonly kind: MaskKind | 'pace' };

/** What a pass says of the requests or scenarios for which it has shown less, by the caveat's part. */
const LIMITS = {
  refused: (names: string) => ({ reason: `every order refuses a racer of ${names}` }),
  'two actors': (names: string) => ({
    reason: `the two actors of ${names} had no target in common`,
    remedy: 'if they should compete for one thing, `take` its ID or name, and send that in place of {fresh}',
  }),
  targets: (names: string) => ({
    reason: `two actors were not tried for ${names}`,
    remedy: 'if they could compete for that, list a request of each in a `race`',
  }),
  'two users': (names: string) => ({
    reason: `a leak between two users would not show in ${names}, because no reply has a user's name or token`,
    remedy: 'put {fresh} into the data that is read, or `take` a long ID of it',
  }),
  bursts: (names: string) => ({
    reason: `an exceeded limit of running jobs would not show in a burst of ${names}, because copies that are sent in turn wait for the background work`,
    remedy: 'if the service has such a limit, also run the list with its workers stopped',
  }),
};

interface Forgiven {
  count: number;
  readonly scenarios: Set<string>;
  /** The first difference of each read. */
  readonly examples: Map<string, string>;
}

export class Coverage {
  readonly #masked = new Map<string, MaskedPath>();
  readonly #forgiven = new Map<RuleName, Forgiven>();
  /** For each racing write that has succeeded: whether a read has shown its effect. */
  readonly #isSeen = new Map<string, boolean>();
  readonly #isIgnoreUsed = new Map<string, boolean>();
  readonly #blindSpots = new BlindSpots();
  readonly #limited = new Map<string, string[]>();
  readonly #doubts = new Map<string, OwnCaveat>();
  #isVolatile = false;

  get masked(): readonly MaskedPath[] {
    return [...this.#masked.values()];
  }

  add(
    scenario: Scenario,
    { forms, forgiven, isVolatile, anonymousReads = [], doubts = [] }: Judgement,
  ): void {
    for (const read of anonymousReads) this.#limit('two users', read);
    if (scenario.untried !== undefined)
      this.#limit('targets', labelOf(scenario.steps[scenario.racers[0]!]!) + SHARING + scenario.untried);
    this.#isVolatile ||= isVolatile;
    for (const field of doubts)
      this.#doubt(
        field,
        `a request and its duplicate returned two values in ${field}, where every order has one`,
        'name that path with a selector in `ok` if it identifies what the request creates, or else list it in `ignore`',
      );

    for (const { rule, trial, rows = [], isStale } of forgiven) {
      const examples = rows.filter(({ differs }) => differs);
      if (isStale)
        this.#doubt(
          `late ${examples[0]!.do}`,
          `after a race of ${scenario.name}, a read was stale for up to ${Number((lagOf(trial) / 1e9).toPrecision(2))} s, unlike in sequence (${describeRow(examples[0]!)})`,
          'set `settle` to the time for which a read may be stale',
        );
      else if (
        rule === 'overload' &&
        trial.copies.some(({ completion }) => /time/i.test(completion.error ?? ''))
      )
        this.#doubt(
          `hanging ${scenario.name}`,
          `some copies of ${scenario.name} timed out`,
          'raise `workload.opTimeout` if the service is only slow, or lower `workload.copies`',
        );
      else if (!(rule === 'interrupted' && trial.wasStruck)) this.#forgive(rule, scenario, examples);
    }

    const whole = forms.at(-1);
    if (whole?.outcomes === undefined) return;
    for (const { do: line, clocks = [], paced = [] } of scenario.steps) {
      for (const path of clocks) this.#masked.set(`${line} ${path}`, { do: line, path, kind: 'time' });
      for (const path of paced) this.#masked.set(`${line} ${path} paced`, { do: line, path, kind: 'pace' });
    }
    if (scenario.copies !== undefined) {
      if (scenario.hasBackgroundWork) this.#limit('bursts', labelOf(scenario.steps[scenario.racers[0]!]!));
      return;
    }

    const { target, steps, racers } = scenario;
    const hasOwnSetup = steps.slice(0, racers[0]).some(({ isSecond, isRead }) => isSecond && !isRead);
    if (target?.length === 0 && hasOwnSetup) this.#limit('two actors', labelOf(steps[racers[0]!]!));

    this.#addMasks(whole);
    this.#blindSpots.add(whole);
    if (!isExtraKind(kindOf(scenario))) this.#addRacers(whole);
  }

  caveats(undecodedReads: readonly string[]): readonly OwnCaveat[] {
    const hasTimes = this.masked.some(({ kind }) => kind === 'time');
    const [blindRead] = [...undecodedReads, ...this.#blindSpots.reads];

    return [
      ...this.#doubts.values(),
      ...(this.#isVolatile
        ? [
            notJudged(
              'crashes',
              'crashes were not judged, because a restart loses even the writes that had ended long before',
              'ignore this if the service keeps its data in memory',
            ),
          ]
        : []),
      ...this.#blindSpots.caveats(),
      ...keysWithout(this.#isSeen).map((label): OwnCaveat => {
        if (blindRead === undefined)
          return notJudged(
            label,
            `no read shows the effect of ${label}, so only its replies were compared`,
            `add a request that reads what it changes${hasTimes ? ', or change a time by an hour or more' : ''}`,
          );

        const reason = `only the body of ${blindRead} may show the effect of ${label}, and that could not be compared`;
        const remedy =
          'add a read that shows that effect as JSON or text, or remove what varies with `ignore`';
        return notJudged(label, reason, remedy, 'unchecked');
      }),
      ...keysWithout(this.#isIgnoreUsed).map((part): OwnCaveat => {
        const reason = `no reply has \`${part}\`, which \`ignore\` lists`;
        return { stance: 'scope', cause: 'not-judged', part, reason };
      }),
      ...RULE_NAMES.flatMap((rule) => this.#caveatOfRule(rule) ?? []),
      ...this.#caveatOfMasks(
        ['random'],
        'tolerated',
        'not compared, because the orders do not agree on them',
      ),
      ...this.#caveatOfMasks(
        ['generated', 'words', 'time', 'duration'],
        'by-plan',
        'masked as generated values or times',
      ),
      ...this.#caveatOfMasks(
        ['pace'],
        'by-plan',
        'not compared after a burst, because they depend on the pace of its copies',
      ),
      ...Object.entries(LIMITS).flatMap(([part, describe]): readonly OwnCaveat[] => {
        const names = joinWithAnd([...new Set(this.#limited.get(part))], 3);
        return this.#limited.has(part)
          ? [{ stance: 'scope', cause: 'by-plan', part, ...describe(names) }]
          : [];
      }),
    ];
  }

  #limit(part: keyof typeof LIMITS, name: string): void {
    addTo(this.#limited, part, name);
  }

  #doubt(part: string, reason: string, remedy: string): void {
    this.#doubts.getOrInsert(part, { stance: 'doubt', cause: 'tolerated', part, reason, remedy });
  }

  #forgive(rule: RuleName, { name }: Scenario, rows: readonly ProofRow[]): void {
    const entry = this.#forgiven.getOrInsert(rule, { count: 0, scenarios: new Set(), examples: new Map() });
    entry.count++;
    entry.scenarios.add(name);
    for (const row of rows) entry.examples.getOrInsert(row.do, describeRow(row));
  }

  #addMasks({ outcomes }: JudgedForm): void {
    const { scenario, masked, parts } = outcomes!;
    for (const [field, kind] of masked) {
      if (field.step < scenario.racers[0]!) continue;
      const step = scenario.steps[field.step]!;
      this.#masked.set(`${step.do} ${field.path}`, { do: step.do, path: field.path, kind });
    }

    for (const entry of scenario.steps.flatMap(({ ignore = [] }) => ignore))
      this.#isIgnoreUsed.set(entry, this.#isIgnoreUsed.get(entry) === true || parts.usedIgnores.has(entry));
  }

  #addRacers(result: JudgedForm): void {
    const { name, steps, racers, isDuplicate } = result.outcomes!.scenario;
    const succeeds = (step: number): boolean =>
      result.references.some(({ exchanges }) => hasSucceeded(steps[step]!, exchanges[step]));
    if (!racers.every(succeeds)) this.#limit('refused', name);

    for (const [racer, step] of racers.entries()) {
      const label = labelOf(steps[step]!);
      if (steps[step]!.isRead || !succeeds(step)) continue;
      if (isSeen(result, racer, this.#blindSpots.reads)) this.#isSeen.set(label, true);
      // The complete orders of two different writes cannot show that one has no effect. Its own duplicate can.
      else if ((result.hasAllOrders || isDuplicate) && !this.#isSeen.has(label))
        this.#isSeen.set(label, false);
    }
  }

  #caveatOfRule(rule: RuleName): OwnCaveat | undefined {
    const { text, remedy, isRoutine } = ruleOf(rule);
    const forgiven = this.#forgiven.get(rule);
    if (forgiven === undefined) return undefined;

    const { count, scenarios, examples } = forgiven;
    const details = examples.size === 0 ? '' : ` (${joinWithAnd([...examples.values()], 3)})`;
    const reason = `forgiven in ${plural(count, 'trial')} of ${joinWithAnd([...scenarios], 2)}: ${text}${details}`;
    return {
      stance: 'scope',
      cause: isRoutine ? 'by-plan' : 'tolerated',
      part: rule,
      reason,
      ...(remedy && { remedy }),
    };
  }

  #caveatOfMasks(
    kinds: readonly MaskedPath['kind'][],
    cause: OwnCaveat['cause'],
    text: string,
  ): readonly OwnCaveat[] {
    const paths = [
      ...new Set(this.masked.filter(({ kind }) => kinds.includes(kind)).map(({ path }) => path)),
    ];
    if (paths.length === 0) return [];

    const remedy = paths.length > MAX_LISTED_PATHS ? 'verdict.json lists them all' : undefined;
    const reason = `${text}: ${joinWithAnd(paths, MAX_LISTED_PATHS)}`;
    return [{ stance: 'scope', cause, part: kinds[0], reason, ...(remedy && { remedy }) }];
  }
}

/** Such as `GET /cart at json.total: 0 instead of 2`. */
function describeRow({ do: read, actual, expected, differences: [first] }: ProofRow): string {
  if (first === undefined) return actual === expected ? read : `${read}: ${actual} instead of ${expected}`;

  return `${read} at ${first.path}: ${first.actual} instead of ${first.expected}`;
}

/** Returns whether a read shows the effect of a racer: the reads change if that racer is added to an order, or moved within it. */
function isSeen({ outcomes, references }: JudgedForm, racer: number, blindReads: readonly string[]): boolean {
  const { orders, replies, scenario } = outcomes!;
  const othersIn = (order: readonly number[]): string =>
    scenario.isDuplicate ? '' : order.filter((one) => one !== racer).join();
  const firsts = [
    ...new Map(references.toReversed().map((trial) => [orderOf(trial)!.join(), trial])).values(),
  ];
  return firsts.some((trial) =>
    orders.some(
      (order) =>
        !order.repeats.includes(trial) &&
        othersIn(order.racers) === othersIn(orderOf(trial)!) &&
        replies.readsDiffer(trial, order, blindReads),
    ),
  );
}
