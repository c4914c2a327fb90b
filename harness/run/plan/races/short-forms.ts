/** Chooses the steps that most trials of a pair leave out. */
import { Form } from '../../../../checkers/races/forms.ts';
import { differingStepsOf } from '../../../../checkers/races/judged-trial.ts';
import type { JudgedForm } from '../../../../checkers/races/judgement.ts';
import { contentOf, namesTakenBy } from '../../../plan/requests/arrangements.ts';
import { isReadRequest, type ListedRequest } from '../../../plan/requests/fields.ts';
import type { PlannedScenario, RequestList } from '../../../plan/requests/scenarios.ts';
import type { Survey } from './first-passes.ts';

/** Ends before the next write, if every later read has been sent by then, and the later writes only add data. */
export function cutAtNextWrite(planned: PlannedScenario, { additions }: Survey): PlannedScenario {
  const { scenario, requests } = planned;
  const reads = earlyReadsOf(planned);
  const end = scenario.racers.at(-1)! + 1 + reads.length;
  const sent = new Set(reads.map((at) => contentOf(requests[at]!)));
  const isSpare = (request: ListedRequest): boolean =>
    (isReadRequest(request) ? sent : additions).has(contentOf(request));
  return reads.length > 0 && requests.slice(end).every(isSpare)
    ? keeping(planned, (at) => at < end)
    : planned;
}

/**
 * Keeps the racers, the reads that show their effects, the writes that those reads show, and the requests whose values all these need.
 * It also keeps each later write that may clean up after them, which the `spare` ones do not.
 */
export function onlyRelatedSteps(
  planned: PlannedScenario,
  list: RequestList,
  { effects, additions }: Survey,
  spare: ReadonlySet<string> = additions,
): PlannedScenario {
  const { scenario, requests } = planned;
  const keyOf = (at: number): string => contentOf(requests[at]!);
  const shows = (read: number, racer: number): boolean => {
    const seenBy = effects.get(keyOf(racer));
    return seenBy === undefined ? keyOf(read) === keyOf(racer) : seenBy.size === 0 || seenBy.has(keyOf(read));
  };
  const reads = earlyReadsOf(planned).filter((read) => scenario.racers.some((racer) => shows(read, racer)));

  const kept = new Set([...scenario.racers, ...reads]);
  const isShown = (write: number): boolean =>
    reads.some((read) => effects.get(keyOf(write))?.has(keyOf(read)));
  const keepSources = (): void => {
    const needs = new Set<string>();
    for (let at = requests.length - 1; at >= 0; at--) {
      const gives = namesTakenBy([requests[at]!]).filter((name) => needs.delete(name));
      if (gives.length > 0 || (at < scenario.racers[0]! && isShown(at))) kept.add(at);
      if (kept.has(at)) for (const name of list.needsOf(requests[at]!)) needs.add(name);
    }
  };
  keepSources();

  // A header holds a credential, which unrelated requests have too.
  const taken = namesTakenBy([...kept].map((at) => requests[at]!));
  for (const [at, { headers: _, ...request }] of requests.entries()) {
    if (at < scenario.racers[0]! || scenario.steps[at]!.isRead || spare.has(keyOf(at))) continue;
    const isRelated = isShown(at) || list.needsOf(request).some((name) => taken.includes(name));
    if (isRelated || effects.get(keyOf(at))!.size === 0) kept.add(at);
  }
  keepSources();

  const baselines = [...kept].map((at) => scenario.steps[at]!.baseline);
  return keeping(planned, (at) => kept.has(at) || baselines.includes(at));
}

/**
 * Keeps the related steps, to confirm the trials that have differed. A write that is always refused cleans nothing up. Returns undefined
 * if that saves nothing, or if a trial has differed in another step.
 */
export function narrowedFor(
  { form, judged, differing }: JudgedForm,
  planned: PlannedScenario,
  list: RequestList,
  survey: Survey,
): PlannedScenario | undefined {
  const { scenario } = onlyRelatedSteps(planned, list, survey, survey.additions.union(survey.refusals));
  const { positions } = new Form(scenario, true);
  const showsAll = judged
    .flatMap(({ first, comparison }) => [first, comparison].flatMap(differingStepsOf))
    .every((step) => positions.includes(form.positions[step]!));
  if (!showsAll || positions.length === form.positions.length) return undefined;
  return { ...planned, scenario: { ...scenario, narrowedFor: differing.map(({ trial }) => trial.name) } };
}

/** Returns the reads between the race and the next write. */
function earlyReadsOf({ scenario: { steps, racers } }: PlannedScenario): readonly number[] {
  const later = [...steps.keys()].slice(racers.at(-1)! + 1);
  const write = later.findIndex((at) => !steps[at]!.isRead);
  return write < 0 ? later : later.slice(0, write);
}

function keeping(
  { scenario, requests }: PlannedScenario,
  isKept: (step: number) => boolean,
): PlannedScenario {
  const steps = scenario.steps.map((step, at) =>
    isKept(at) || step.isSecond ? step : { ...step, isOptional: true as const },
  );
  return { scenario: { ...scenario, steps }, requests };
}
