/** Sends the list in its own order, to learn how long to pause after a write and what each read shows. */
import { amountsIn, changeOf, isAmount, NO_CHANGE, shapeOf } from '../../../../checkers/races/amounts.ts';
import { intersect, subtract } from '../../../../checkers/races/collections.ts';
import { differingPathsOf } from '../../../../checkers/races/differences.ts';
import { EARLIER, withRoles } from '../../../../checkers/races/names.ts';
import { staysOpen } from '../../../../checkers/races/obstacles.ts';
import { fits, Outcomes } from '../../../../checkers/races/outcomes.ts';
import { isRefusal } from '../../../../checkers/races/rules.ts';
import {
  contentOf as replyContentOf,
  statusOf,
  type Exchange,
  type Scenario,
  type Step,
  type Trial,
} from '../../../../checkers/races/trials.ts';
import { segmentsOf, withoutTimes } from '../../../../checkers/races/values.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { isList, isObject } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { contentOf, namesTakenBy } from '../../../plan/requests/arrangements.ts';
import { isReadRequest } from '../../../plan/requests/fields.ts';
import type { PlannedScenario, ReadTraits } from '../../../plan/requests/scenarios.ts';
import { learnClocks } from './clocks.ts';
import { examineOrder } from './list-failure.ts';
import { note, type TrialParts } from './pass.ts';
import { TrialRunner } from './trial-runner.ts';

/** The longest pause after a write is this share of `settle`. */
const PAUSE_SHARE = 0.1;
/** The pauses that are tried, in ms. The first that suffices is doubled. */
const TRIED_PAUSES = [0, 25, 100, 400];
export const MIN_PAUSE_MS = 20;
const REPEATS_PER_PAUSE = 3;
/** Two references may agree on a random choice. With so many, a difference comes from the pause. */
const MAX_SLOW_PASSES = 5;
/** The usual number of passes. */
export const FIRST_PASSES = 3 + REPEATS_PER_PAUSE;

export interface Survey extends ReadTraits {
  readonly pause: number;
  /** The mean duration of a request, in ms. */
  readonly latency: number;
  /** The writes after whose reply the service goes on working. Requests are given by their `contentOf`. */
  readonly backgroundWrites: ReadonlySet<string>;
  /** The requests that every pass refuses. */
  readonly refusals: ReadonlySet<string>;
}

/** Resolves with undefined if the list does not work, or if a reply never ends, which would cost every trial a timeout. */
export async function surveyList(parts: TrialParts): Promise<Survey | undefined> {
  const planned = parts.list.firstPass;
  const runner = new TrialRunner(parts, planned);
  const findOpenReply = async (): Promise<Exchange | undefined> =>
    (await runner.run({ kind: 'warm-up' })).exchanges.find(staysOpen);
  // A page may stream slowly once, while it is first compiled.
  const open = await findOpenReply();
  if (open?.completion.error!.includes('event-stream') || (open && (await findOpenReply()))) return undefined;

  const longest = PAUSE_SHARE * (parts.plan.settle ?? SETTLE_MS);
  const references: Trial[] = [];
  while (references.length < 2)
    references.push(await runner.run({ kind: 'order', order: [] }, { pause: longest }));
  const order = await examineOrder(runner, parts.list.plainLength, longest);
  if ('failure' in order) return void note(parts, 'list.failed', order.failure);
  const contentAt = (step: number): string => contentOf(planned.requests[step]!);

  const { pause, quick } = await learnPause(runner, references, longest);
  const learnt = { ...planned, scenario: runner.scenario };
  const clocks = new Map<string, Pick<Step, 'clocks' | 'countdowns'>>();
  for (const [at, step] of learnt.scenario.steps.entries()) {
    if (step.clocks === undefined) continue;
    const earlier = clocks.get(contentAt(at));
    clocks.set(contentAt(at), {
      clocks: [...new Set([...(earlier?.clocks ?? []), ...step.clocks])],
      countdowns: { ...earlier?.countdowns, ...step.countdowns },
    });
  }

  const passes = [...references, ...quick].sort((a, b) => a.start - b.start);
  const durations = passes.flatMap(({ exchanges }) =>
    exchanges.flatMap((one) => (one === undefined ? [] : (one.completion.time - one.invocation.time) / 1e6)),
  );
  const latency = durations.reduce((sum, duration) => sum + duration, 0) / Math.max(1, durations.length);
  const backgroundWrites =
    pause > MIN_PAUSE_MS ? await findBackgroundWrites(runner, learnt, references, pause) : [];
  const accepted = planned.requests.filter((_, at) =>
    passes.some(({ exchanges }) => !isRefusal(statusOf(exchanges[at]))),
  );
  return {
    pause,
    latency,
    backgroundWrites: new Set(backgroundWrites),
    refusals: new Set(planned.requests.map(contentOf)).difference(new Set(accepted.map(contentOf))),
    rivals: new Map([...order.rivals].map(([later, earlier]) => [contentAt(later), contentAt(earlier)])),
    clocks,
    ...surveyReads(parts, learnt, references, passes),
  };
}

/** Returns the writes that announce background work with 202, and those whose effect a read misses if it follows at once. */
async function findBackgroundWrites(
  runner: TrialRunner,
  { scenario, requests }: PlannedScenario,
  references: readonly Trial[],
  pause: number,
): Promise<readonly string[]> {
  const outcomes = new Outcomes(scenario, references, true);
  const steps = [...requests.keys()].filter((at) => statusOf(references[0]!.exchanges[at]) === 202);
  for (let nth = 0; nth < REPEATS_PER_PAUSE; nth++) {
    const { differences, shortfalls } = outcomes.compare(
      await runner.run({ kind: 'warm-up' }, { pause, readsAtOnce: true }),
    );
    steps.push(...differences, ...shortfalls.map(({ step }) => step));
  }
  return steps
    .flatMap((step) => requests.slice(0, step + 1).findLast((one) => !isReadRequest(one)) ?? [])
    .map(contentOf);
}

/**
 * Finds the shortest pause after a write with which the list gives the same outcome as with the `longest` one, which the `references`
 * have had. It may add to those. Also returns the passes with the pause that sufficed.
 */
async function learnPause(
  runner: TrialRunner,
  references: Trial[],
  longest: number,
): Promise<{ readonly pause: number; readonly quick: readonly Trial[] }> {
  const addReference = async (): Promise<void> =>
    void references.push(await runner.run({ kind: 'order', order: [] }, { pause: longest }));

  for (const pause of TRIED_PAUSES.filter((one) => 2 * one < longest)) {
    const quick: Trial[] = [];
    while (quick.length < REPEATS_PER_PAUSE) quick.push(await runner.run({ kind: 'warm-up' }, { pause }));
    if (pause === 0) await learnClocks(runner, [...references, ...quick]);
    const { scenario } = runner;

    // A longer pause does not help against a rate limit, and those scenarios get no verdict anyway.
    const end = scenario.steps.findIndex((_, step) =>
      quick.some(({ exchanges }) => statusOf(exchanges[step]) === 429),
    );
    const suffices = (): boolean => {
      const outcomes = new Outcomes(scenario, references, true);
      return quick.every((trial) => fits(outcomes.compare(trial, end < 0 ? undefined : end)));
    };
    while (!suffices() && references.length < MAX_SLOW_PASSES) await addReference();
    if (suffices()) return { pause: Math.max(MIN_PAUSE_MS, 2 * pause), quick };
  }
  return { pause: longest, quick: [] };
}

/** In these passes every read follows every write, so each can be compared with its previous reply. */
function surveyReads(
  { list }: TrialParts,
  { scenario, requests }: PlannedScenario,
  references: readonly Trial[],
  passes: readonly Trial[],
): Omit<ReadTraits, 'rivals' | 'clocks'> {
  const view = new Outcomes(scenario, references, true).viewOf(references[0]!);
  const shared = new Set<string>();
  const withTotals = new Set<string>();
  const effects = new Map<string, Set<string>>();
  const additions = new Set<string>();
  const latest = new Map<string, number>();
  let write = -1;

  for (const [at, step] of scenario.steps.entries()) {
    const key = contentOf(requests[at]!);
    if (!step.isRead) {
      write = at;
      effects.getOrInsert(key, new Set());
      if (view[at]!.status === 201) additions.add(key);
      continue;
    }

    const previous = latest.get(key);
    latest.set(key, at);
    if (showsOtherTrials(step, at, passes)) shared.add(key);
    if (write < 0 || (previous ?? -1) > write) continue;

    const totals = previous === undefined ? [] : changedAmounts(step, [previous, at], passes);
    if (totals.some(({ isRunning }) => isRunning)) withTotals.add(key);
    const hasEffect =
      previous === undefined
        ? Number(view[at]!.status) < 400 ||
          namesTakenBy([requests[write]!]).some((name) => list.needsOf(requests[at]!).includes(name))
        : totals.length > 0 ||
          view[previous]!.status !== view[at]!.status ||
          view[previous]!.whole !== view[at]!.whole ||
          renewsValue(scenario, [previous, at], passes);
    if (hasEffect) effects.get(contentOf(requests[write]!))!.add(key);

    // A list of free items grows with a release, but only trials that share it can need that.
    const sizeAt = (one: number): number => itemsOf(view[one]!.own ?? null).length;
    const hasGrown = previous !== undefined && !step.isConstant && sizeAt(at) > sizeAt(previous);
    if (hasGrown && !requests[write]!.do.startsWith('DELETE ')) additions.add(contentOf(requests[write]!));
  }
  return { shared, withTotals, effects, additions };
}

/**
 * Returns whether a generated value, such as a link, changes between two places of a read, although it does not change at all of them.
 * It must do so in the quick passes too, because a token that follows the clock changes during any long pause.
 */
function renewsValue(
  { steps }: Scenario,
  [previous, at]: readonly [number, number],
  passes: readonly Trial[],
): boolean {
  const places = [...steps.keys()].filter((place) => steps[place]!.request === steps[at]!.request);
  const pathsBetween = (one: number, other: number): readonly string[] =>
    intersect(
      passes.map(({ exchanges }) =>
        differingPathsOf(
          ...([one, other].map((place) => replyContentOf(steps[place]!, exchanges[place])) as [Json, Json]),
        ),
      ),
    );
  const restless = intersect(
    places
      .slice(1)
      .map((place, nth) => pathsBetween(places[nth]!, place))
      .concat([pathsBetween(previous, at)]),
  );
  return pathsBetween(previous, at).some((path) => !restless.includes(path));
}

/** Returns whether a read names another trial, grows from pass to pass, or keeps an item that an earlier pass has added. */
function showsOtherTrials(step: Step, at: number, passes: readonly Trial[]): boolean {
  const items = passes.map(({ exchanges }) => itemsOf(replyContentOf(step, exchanges[at]) ?? null));
  const [first = [], ...later] = items;
  const added = later.map((some) => subtract(some, first).added);
  return (
    passes.some(({ name }, pass) =>
      items[pass]!.some((item) => withRoles(item, { name }).includes(EARLIER)),
    ) ||
    later.every((some, pass) => some.length > items[pass]!.length) ||
    added.slice(1).some((some, pass) => some.some((item) => added[pass]!.includes(item)))
  );
}

/** Returns the items of every list, the keys of every object, and the lines of a page. */
function itemsOf(value: Json, path = ''): readonly string[] {
  if (isList(value)) return value.map((item) => JSON.stringify(item));
  if (isObject(value))
    return Object.entries(value).flatMap(([key, item]) => [key, ...itemsOf(item, `${path}.${key}`)]);
  return path === '.text' ? segmentsOf(withoutTimes(value as string)) : [];
}

/** Returns the numbers that change by one amount between two steps of every pass. A running one has another start in some pass. */
function changedAmounts(
  step: Step,
  steps: readonly [number, number],
  passes: readonly Trial[],
): readonly { readonly isRunning: boolean }[] {
  const [before = [], after = []] = steps.map((at) =>
    passes.map(
      ({ name, exchanges }) => new Map(amountsOf(replyContentOf(step, exchanges[at]) ?? null, '', name)),
    ),
  );
  return [...before[0]!.keys()].flatMap((place) => {
    const [change, ...others] = new Set(
      before.map((amounts, pass) => changeOf(after[pass]!.get(place), amounts.get(place))),
    );
    if (change === undefined || change === NO_CHANGE || others.length > 0) return [];
    return { isRunning: new Set(before.map((amounts) => amounts.get(place))).size > 1 };
  });
}

/** Returns the numbers outside lists, each with its path or its place in a page. */
function amountsOf(value: Json, path: string, trial: string): readonly (readonly [string, Json])[] {
  if (isAmount(value as Json | undefined)) return [[path, value]];
  if (isObject(value))
    return Object.entries(value).flatMap(([key, item]) => amountsOf(item, `${path}.${key}`, trial));
  if (path !== '.text' || typeof value !== 'string') return [];
  return segmentsOf(withRoles(value, { name: trial })).flatMap((line) =>
    amountsIn(line).map((amount, nth) => [`${shapeOf(line)} ${nth}`, amount] as const),
  );
}
