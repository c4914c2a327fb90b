/**
 * Compares the replies to a burst with those that its copies get in turn. A copy's *label* is its status. If the service enforces a limit
 * with the status of a success, the label also has the copy's *answer*: the result that `ok` selects, or else the target of its redirect.
 */
import { groupBy, subtract } from './collections.ts';
import { isRefusal, ruleForgivingEither, type RuleName } from './rules.ts';
import { statusOf, type Exchange, type Scenario, type Trial } from './trials.ts';

/** The labels with an answer, such as `200 false`. */
export type Answers = readonly string[];

function withAnswer(copy: Exchange): string {
  const { result, location } = copy.reply ?? {};
  const answer = result === undefined ? location : result;
  return `${statusOf(copy)} ${typeof answer === 'string' ? answer : JSON.stringify(answer)}`;
}

/** Returns the answers of the first and the last copy if only those tell them apart. An answer that differs between references is generated. */
export function learnAnswers(references: readonly Trial[]): Answers {
  const constantAt = (at: number): Answers => {
    const all = new Set(references.flatMap(({ copies }) => copies.slice(at).slice(0, 1).map(withAnswer)));
    return all.size === 1 ? [...all] : [];
  };
  const hasLimit = references.every(({ copies }) => {
    const [first] = copies;
    const [previous, last] = copies.slice(-2);
    if (first === undefined || last === undefined || previous === undefined) return false;
    return (
      statusOf(first) === statusOf(last) &&
      withAnswer(first) !== withAnswer(last) &&
      withAnswer(previous) === withAnswer(last)
    );
  });
  return hasLimit && constantAt(-1).length > 0 ? [...constantAt(0), ...constantAt(-1)] : [];
}

export const labelsOf = ({ copies }: Trial, answers: Answers): readonly string[] =>
  copies.map((copy) => (answers.includes(withAnswer(copy)) ? withAnswer(copy) : String(statusOf(copy))));

/** Such as `5 × 201, 27 × 409`. */
export const describeCopies = (trial: Trial, answers: Answers): string =>
  groupBy(labelsOf(trial, answers).toSorted(), String)
    .map((equal) => `${equal.length} × ${equal[0]}`)
    .join(', ');

/** Returns the rules that forgive each label that a burst has more often than a reference, or undefined if some label has none. */
export function forgiveCopies(
  { steps, racers, hasBackgroundWork, forgivesErrors }: Scenario,
  burst: Trial,
  reference: Trial,
  answers: Answers,
): readonly RuleName[] | undefined {
  const step = steps[racers[0]!]!;
  const usual = reference.copies.map(statusOf);
  const labels = labelsOf(reference, answers);
  const { added } = subtract(labelsOf(burst, answers), labels);
  // A wrong password gets 401 and counts towards a lockout, so that status is no refusal.
  const isAttempt = (status: number | string): boolean =>
    status === usual[0] && isRefusal(status) && step.ok?.includes(Number(status)) === true;

  const rules = [...new Set(added)].map((text): RuleName | undefined => {
    if (text === 'no reply') return hasHung(burst, reference) ? undefined : 'overload';
    if (text === answers.at(-1)) return 'refusal';
    // If success has an answer of its own, a third one, such as `busy`, is another way to refuse.
    if (answers.length === 2 && text === String(usual[0]) && !labels.includes(text)) return 'refusal';

    const status = Number.parseInt(text);
    // Copies that are sent in turn wait for the background work, so no reference shows how a limit of running jobs refuses.
    if (hasBackgroundWork && isRefusal(status) && status < 500 && !usual.includes(status)) return 'refusal';

    return ruleForgivingEither({
      step,
      status,
      usualStatuses: new Set(usual.filter((one) => !isAttempt(one))),
      isRefusal: () => !answers.includes(text),
      repeatsFirst: usual.includes(status),
      forgivesErrors,
    });
  });
  if (!rules.every((rule) => rule !== undefined)) return undefined;

  // The rule `refusal` claims that a request had no effect. That is unknown here, because the reads of such a burst are skipped.
  return rules.map((rule) => (rule === 'refusal' ? 'refused copies' : rule));
}

/** Returns the status of an attempt, if the burst differs only in having too many. A busy service may also refuse with that status. */
export function surplusAttemptOf(
  scenario: Scenario,
  burst: Trial,
  reference: Trial,
  answers: Answers,
): number | undefined {
  const status = Number(statusOf(reference.copies[0]));
  if (!isRefusal(status) || forgiveCopies(scenario, burst, reference, answers) !== undefined)
    return undefined;

  const steps = scenario.steps.map((step) => ({ ...step, refused: [...(step.refused ?? []), status] }));
  return forgiveCopies({ ...scenario, steps }, burst, reference, answers) && status;
}

/** A server may drop the connections that exceed its backlog. It hangs if most copies wait for longer than all of them take in turn. */
function hasHung({ copies }: Trial, reference: Trial): boolean {
  const inTurn = reference.copies.reduce((sum, one) => sum + one.completion.time - one.invocation.time, 0);
  const hung = copies.filter(
    ({ reply, invocation, completion }) => reply === undefined && completion.time - invocation.time > inTurn,
  );
  return 2 * hung.length > copies.length;
}
