/** What the orders show about the replies of the racers, and from that, which rule forgives an unusual one. */
import { isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { rootOf, visit, type Field } from './fields.ts';
import type { Order } from './order.ts';
import { isRefusal, ruleForgiving, type RuleName } from './rules.ts';
import { labelOf, statusOf, type Scenario, type Trial } from './trials.ts';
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

  forgivingErrors(): RacerReplies {
    return new RacerReplies({ ...this.#scenario, forgivesErrors: true }, this.#orders);
  }

  /** Returns the rule that forgives a racer's reply, which is not the expected one. */
  forgive(trial: Trial, racer: number, order: Order, expected: View): readonly [RuleName] | undefined {
    const { racers, steps, isDuplicate = false, forgivesErrors } = this.#scenario;
    const step = racers[racer]!;
    const status = statusOf(trial.exchanges[step]);
    if (status === 'not sent') return undefined;
    if (status === expected[step]!.status) {
      if (!steps[step]!.isRead) return undefined;
      if (isDuplicate) return this.#occursInSomeOrder(trial, step) ? ['same reply'] : undefined;
      return this.#showsWorkInProgress(order.view(trial)[step]!, step) ? ['in progress'] : undefined;
    }

    const [first = racer, second] = order.racers;
    const usual = this.#usualReplies(racer);
    const rule = ruleForgiving({
      step: steps[step]!,
      status,
      isInOrder: order.racers.includes(racer),
      usualStatuses: new Set(usual.map((reply) => reply.status)),
      isRefusal: () => !this.isLikeSuccess(trial, racer),
      repeatsFirst: isDuplicate && second === racer && expected[racers[first]!]!.status === status,
      wasStruck: trial.wasStruck,
      forgivesErrors,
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

  /** Returns whether the reads after `trial` differ from every outcome of `order`. It leaves out the reads with a label in `blind`. */
  readsDiffer(trial: Trial, order: Order, blind: readonly string[] = []): boolean {
    const { steps, racers } = this.#scenario;
    const reads = [...steps.keys()].filter(
      (step) => step > racers.at(-1)! && steps[step]!.isRead && !blind.includes(labelOf(steps[step]!)),
    );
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

  /** Two reads may both miss a cache, or both see the count of both. A result that the plan selects must be exact. */
  #occursInSomeOrder(trial: Trial, step: number): boolean {
    const { racers } = this.#scenario;
    return (
      trial.exchanges[step]!.reply?.result === undefined &&
      this.#orders.some((order) =>
        order.outcomes.some((outcome) =>
          racers.some((one) => isAlike(order.view(trial)[step]!, outcome[one]!)),
        ),
      )
    );
  }

  /**
   * References wait for a write to end, so none shows it in progress. A read that races with it may see any state of its background
   * work, and a state that the service announces, such as `processing`. That counts only if the references show that the write ends in another.
   */
  #showsWorkInProgress(view: StepView, step: number): boolean {
    const { kind, steps, hasBackgroundWork } = this.#scenario;
    if (kind !== 'reads') return false;
    if (hasBackgroundWork) return true;

    const valuesOf = (reply: StepView, at: number): readonly (readonly [Field, Json])[] => {
      const values: (readonly [Field, Json])[] = [];
      visit(reply.content ?? null, rootOf(this.#scenario, at), (field, value) => values.push([field, value]));
      return values;
    };
    const readsOf = (outcome: View, first: number): readonly (readonly [Field, Json])[] =>
      outcome.flatMap((reply, at) => (at >= first && steps[at]!.isRead ? valuesOf(reply, at) : []));
    const known = this.#orders.flatMap(({ outcomes }) => outcomes.flatMap((outcome) => readsOf(outcome, 0)));
    const [ended] = this.#orders.find(({ racers }) => racers.join() === '0,1')!.outcomes as [View];

    // An item that the write takes out of a list may be in its final state.
    const isEndShown = ({ name, names }: Field): boolean =>
      isRefusal(ended[step]!.status) ||
      readsOf(ended, step).some(([field]) => field.name === name) ||
      valuesOf(ended[step]!, step).some(
        ([field, value]) => isObject(value) && field.path === names.slice(0, -1).join('.'),
      );
    return valuesOf(view, step).some(
      ([field, value]) =>
        (value === true || (typeof value === 'string' && STATE_NAME.test(value))) &&
        !known.some(([other, usual]) => other.name === field.name && usual === value) &&
        isEndShown(field),
    );
  }
}
