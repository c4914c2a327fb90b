/** What the orders show about the replies of the racers, and from that, which rule forgives an unusual one. */
import type { Json } from '../../history/op.ts';
import { isScalar, rootOf, visit } from './fields.ts';
import type { Order } from './order.ts';
import { isRefusal, ruleForgiving, type RuleName } from './rules.ts';
import { statusOf, type Scenario, type Trial } from './trials.ts';
import { isAlike, type StepView, type View } from './views.ts';

/** A value such as `processing` or `IN_PROGRESS`. */
const STATE_NAME = /^[a-z][a-z _-]{0,30}$/i;

export class RacerReplies {
  readonly #scenario: Scenario;
  readonly #orders: readonly Order[];

  constructor(scenario: Scenario, orders: readonly Order[]) {
    this.#scenario = scenario;
    this.#orders = orders;
  }

  /** Returns the same as if the plan listed a status in the `refused` of a racer. */
  withRefusal(racer: number, status: number): RacerReplies {
    const { steps, racers } = this.#scenario;
    const step = steps[racers[racer]!]!;
    const refusing = { ...step, refused: [...(step.refused ?? []), status] };
    return new RacerReplies({ ...this.#scenario, steps: steps.with(racers[racer]!, refusing) }, this.#orders);
  }

  /** Returns the rule that forgives a racer's reply, which is not the expected one. */
  forgive(trial: Trial, racer: number, order: Order, expected: View): readonly [RuleName] | undefined {
    const { racers, steps, isDuplicate = false } = this.#scenario;
    const step = racers[racer]!;
    const status = statusOf(trial.exchanges[step]);
    if (status === 'not sent') return undefined;
    if (status === expected[step]!.status)
      return this.#showsWorkInProgress(order.view(trial)[step]!, racer) ? ['in progress'] : undefined;

    const [first = racer, second] = order.racers;
    const usual = this.#usualReplies(racer);
    const rule = ruleForgiving({
      step: steps[step]!,
      status,
      isInOrder: order.racers.includes(racer),
      usualStatuses: new Set(usual.map((reply) => reply.status)),
      isRefusal: () => !this.isLikeSuccess(trial, racer),
      isRefusedInSomeOrder: () =>
        usual.some((reply) => isRefusal(reply.status)) ||
        (steps[step]!.refused?.some((listed) => !isRefusal(listed)) === true &&
          this.#hasListedRefusal(racer)),
      repeatsFirst: isDuplicate && second === racer && expected[racers[first]!]!.status === status,
      wasStruck: trial.wasStruck,
    });
    return rule && [rule];
  }

  /** Returns whether a racer has the status and the body of a reply with which some order carries it out. */
  isLikeSuccess(trial: Trial, racer: number): boolean {
    const step = this.#scenario.racers[racer]!;
    return this.#successfulOrders(racer).some((order) =>
      order.outcomes.some((outcome) => isAlike(order.view(trial)[step]!, outcome[step]!)),
    );
  }

  /** Returns whether the reads after `trial` differ from every outcome of `order`. */
  readsDiffer(trial: Trial, order: Order): boolean {
    const { steps, racers } = this.#scenario;
    const reads = [...steps.keys()].filter((step) => step > racers.at(-1)! && steps[step]!.isRead);
    const view = order.view(trial);
    return order.outcomes.every((outcome) => reads.some((step) => !isAlike(view[step]!, outcome[step]!)));
  }

  #usualReplies(racer: number): readonly StepView[] {
    return this.#orders.flatMap(({ outcomes }) =>
      outcomes.map((view) => view[this.#scenario.racers[racer]!]!),
    );
  }

  /** Forms and GraphQL refuse with status 200, so the effect tells a success from a refusal. Without a visible one, the first attempt succeeds. */
  #successfulOrders(racer: number): readonly Order[] {
    const { steps, racers } = this.#scenario;
    const step = racers[racer]!;
    const ending = this.#orders.filter((order) => order.racers.at(-1) === racer);
    const effective = ending.filter((order) => {
      const without = this.#orders.find((other) => other.racers.join() === order.racers.slice(0, -1).join());
      return without === undefined || this.readsDiffer(without.repeats[0]!, order);
    });
    const successful = effective.length > 0 ? effective : ending.filter((order) => order.racers.length === 1);

    const unlisted = successful.filter(({ outcomes }) => {
      const { status } = outcomes[0]![step]!;
      return !isRefusal(status) && !steps[step]!.refused?.includes(Number(status));
    });
    return unlisted.length > 0 ? unlisted : successful;
  }

  #hasListedRefusal(racer: number): boolean {
    const { steps, racers } = this.#scenario;
    const step = racers[racer]!;
    return this.#orders
      .flatMap(({ repeats }) => repeats[0]!)
      .some(
        (trial) =>
          steps[step]!.refused!.includes(Number(statusOf(trial.exchanges[step]))) &&
          !this.isLikeSuccess(trial, racer),
      );
  }

  /**
   * References wait for a write to end, so none shows it in progress. A read that races with it may see a state that the service
   * announces, such as `processing`, and any state of its background work. A mixture of the old and the new state is no such thing.
   */
  #showsWorkInProgress(view: StepView, racer: number): boolean {
    const { kind, steps, racers, isDuplicate, hasBackgroundWork } = this.#scenario;
    if (kind !== 'reads' || isDuplicate || !steps[racers[racer]!]!.isRead) return false;
    if (hasBackgroundWork) return true;

    const namesIn = ({ content }: StepView): readonly string[] => {
      const names: string[] = [];
      const isName = (value: Json): boolean =>
        value === true || (typeof value === 'string' && STATE_NAME.test(value));
      visit(content ?? null, rootOf(this.#scenario, racers[racer]!), (field, value) => {
        if (isScalar(value) && isName(value)) names.push(`${field.path} ${value as string}`);
      });
      return names;
    };
    const usual = new Set(this.#usualReplies(racer).flatMap(namesIn));
    return namesIn(view).some((name) => !usual.has(name));
  }
}
