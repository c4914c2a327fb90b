/** Collects, across the scenarios of a run, what a pass has not compared. */
import { joinWithAnd, plural } from '../../history/wording.ts';
import type { OwnCaveat } from '../caveats.ts';
import type { MaskKind } from './masks.ts';
import { describeExchange, type Obstacle } from './obstacles.ts';
import { pathOf } from './own-part.ts';
import { RULE_NAMES, ruleOf, type RuleName } from './rules.ts';
import type { ScenarioResult } from './scenario.ts';
import {
  hasSucceeded,
  isConcurrent,
  labelOf,
  orderOf,
  type Scenario,
  type Step,
  type Trial,
} from './trials.ts';

const MAX_LISTED_PATHS = 8;

export type MaskedPath = { readonly do: string; readonly path: string; readonly kind: MaskKind };

export class Coverage {
  readonly #masked = new Map<string, MaskedPath>();
  readonly #forgiven = new Map<RuleName, { count: number; readonly scenarios: Set<string> }>();
  /** For each request, the sequential trials in which it has succeeded, and how it first failed. */
  readonly #succeeded = new Map<string, Set<string>>();
  readonly #failures = new Map<string, string>();
  /** For each racing write that has succeeded: whether a read has shown its effect. */
  readonly #isSeen = new Map<string, boolean>();
  readonly #isIgnoreUsed = new Map<string, boolean>();
  readonly #alwaysRefused: string[] = [];
  readonly #caveats: OwnCaveat[] = [];

  get masked(): readonly MaskedPath[] {
    return [...this.#masked.values()];
  }

  addRequests({ steps }: Scenario, trials: readonly Trial[]): void {
    for (const { name, exchanges } of trials.filter((trial) => !isConcurrent(trial)))
      for (const [at, step] of steps.entries()) {
        const exchange = exchanges[at];
        const label = labelOf(step);
        if (hasSucceeded(step, exchange))
          this.#succeeded.set(label, (this.#succeeded.get(label) ?? new Set()).add(name));
        else if (exchange !== undefined && !this.#failures.has(label))
          this.#failures.set(label, describeExchange(step, exchange));
      }
  }

  addResult(scenario: Scenario, result: ScenarioResult): void {
    const { name, steps, racers } = scenario;
    const { outcomes, references, judged, differing, isVolatile } = result;
    if (outcomes === undefined) return;

    for (const [field, kind] of outcomes.masked) {
      const step = parseInt(field, 10);
      const masked = { do: steps[step]!.do, path: pathOf(field), kind };
      if (step >= racers[0]!) this.#masked.set(`${masked.do} ${masked.path}`, masked);
    }
    for (const entry of steps.flatMap(({ ignore = [] }) => ignore))
      this.#isIgnoreUsed.set(
        entry,
        this.#isIgnoreUsed.get(entry) === true || outcomes.parts.usedIgnores.has(entry),
      );

    const unexplained = new Set(differing);
    for (const rule of judged.flatMap((one) => (unexplained.has(one) ? [] : one.forgiven))) {
      const entry = this.#forgiven.get(rule) ?? { count: 0, scenarios: new Set() };
      this.#forgiven.set(rule, { count: entry.count + 1, scenarios: entry.scenarios.add(name) });
    }

    const succeeds = (step: number): boolean =>
      references.some(({ exchanges }) => hasSucceeded(steps[step]!, exchanges[step]));
    if (!racers.every(succeeds)) this.#alwaysRefused.push(name);
    for (const [racer, step] of racers.entries()) {
      const label = labelOf(steps[step]!);
      if (!steps[step]!.isRead && succeeds(step))
        this.#isSeen.set(label, this.#isSeen.get(label) === true || isSeen(scenario, result, racer));
    }

    if (isVolatile)
      this.#caveats.push({
        cause: 'not-judged',
        part: 'crashes',
        reason: 'crashes were not judged, because a restart loses even the writes that had ended long before',
        remedy: 'ignore this if the service keeps its data in memory',
      });
  }

  /** A write that fails in every trial, for example for lack of a login, makes its scenarios pass without testing anything. */
  obstacleOf({ steps, racers }: Scenario): Obstacle | undefined {
    const failedWritesOf = (some: readonly Step[]): readonly string[] =>
      some.flatMap((step) => (!step.isRead && this.#failures.has(labelOf(step)) ? labelOf(step) : []));

    const failed = failedWritesOf(steps.slice(0, racers.at(-1)! + 1)).find(
      (label) => !this.#succeeded.has(label),
    );
    if (failed !== undefined)
      return {
        reason: `a request never succeeded: ${this.#failures.get(failed)}`,
        remedy: 'correct that request, or list its status in `ok`',
      };

    const spent = failedWritesOf(racers.map((step) => steps[step]!)).find(
      (label) => this.#succeeded.get(label)?.size === 1,
    );
    if (spent === undefined) return undefined;
    return {
      reason: `a request succeeded in only one trial, and then ${this.#failures.get(spent)}`,
      remedy: 'use `{fresh}` in names that must be new',
    };
  }

  caveats(): readonly OwnCaveat[] {
    const failed = [...this.#failures].filter(([line]) => !this.#succeeded.has(line));
    const unseen = [...this.#isSeen].filter(([, seen]) => !seen);
    const hasTimes = this.masked.some(({ kind }) => kind === 'time');
    const unusedIgnores = [...this.#isIgnoreUsed].filter(([, isUsed]) => !isUsed);
    return [
      ...this.#caveats,
      ...failed.map(([line, text]): OwnCaveat => ({
        cause: 'not-judged',
        part: line,
        reason: `a request never succeeded: ${text}`,
      })),
      ...unseen.map(([line]): OwnCaveat => ({
        cause: 'not-judged',
        part: line,
        reason: `no read shows the effect of ${line}, so only its replies were compared`,
        remedy: `add a request that reads what it changes${hasTimes ? ', or change a time by an hour or more' : ''}`,
      })),
      ...unusedIgnores.map(([entry]): OwnCaveat => ({
        cause: 'not-judged',
        part: entry,
        reason: `no reply has \`${entry}\`, which \`ignore\` lists`,
      })),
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
      ...(this.#alwaysRefused.length === 0
        ? []
        : [
            {
              cause: 'by-plan',
              part: 'refused',
              reason: `every order refuses a racer of ${joinWithAnd([...new Set(this.#alwaysRefused)], 3)}`,
            } as const,
          ]),
    ];
  }

  #caveatOfRule(rule: RuleName): OwnCaveat | undefined {
    const { text, remedy, isRoutine } = ruleOf(rule);
    const { count, scenarios } = this.#forgiven.get(rule) ?? { count: 0, scenarios: [] };
    if (count === 0) return undefined;
    const reason = `forgiven in ${plural(count, 'trial')} of ${joinWithAnd([...scenarios], 2)}: ${text}`;
    return { cause: isRoutine ? 'by-plan' : 'tolerated', part: rule, reason, ...(remedy && { remedy }) };
  }

  #caveatOfMasks(kinds: readonly MaskKind[], cause: OwnCaveat['cause'], text: string): readonly OwnCaveat[] {
    const paths = [
      ...new Set(this.masked.filter(({ kind }) => kinds.includes(kind)).map(({ path }) => path)),
    ];
    if (paths.length === 0) return [];

    const remedy = paths.length > MAX_LISTED_PATHS ? 'verdict.json lists them all' : undefined;
    return [
      {
        cause,
        part: kinds[0],
        reason: `${text}: ${joinWithAnd(paths, MAX_LISTED_PATHS)}`,
        ...(remedy && { remedy }),
      },
    ];
  }
}

/** Returns whether adding the racer to some order changes a later read. */
function isSeen(
  { steps, racers }: Scenario,
  { outcomes, references }: ScenarioResult,
  racer: number,
): boolean {
  const compared = outcomes!.viewOf(references[0]!).length;
  const reads = [...steps.keys()].filter(
    (step) => step > racers.at(-1)! && step < compared && steps[step]!.isRead,
  );
  const readsAfter = (order: readonly number[]): string =>
    outcomes!.outcomeOf(
      references.find((trial) => orderOf(trial)!.join() === order.join())!,
      reads,
    );

  const others = racers.length === 2 ? [[], [1 - racer]] : [[]];
  return others.some((order) => readsAfter(order) !== readsAfter([...order, racer]));
}
