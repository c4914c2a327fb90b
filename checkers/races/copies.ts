/** Compares the statuses of a burst with those that its copies get in turn. */
import { groupBy, subtract } from './collections.ts';
import { isRefusal, ruleForgiving, type RuleName } from './rules.ts';
import { statusOf, type Status, type Step, type Trial } from './trials.ts';

const statusesOf = ({ copies }: Trial): readonly Status[] => copies.map(statusOf).sort();

/** Such as `5 × 201, 27 × 409`. */
export const describeCopies = (trial: Trial): string =>
  groupBy(statusesOf(trial), String)
    .map((equal) => `${equal.length} × ${equal[0]}`)
    .join(', ');

/** Returns the rules that forgive each status that a burst has more often than a reference, or undefined if some status has none. */
export function forgiveCopies(step: Step, burst: Trial, reference: Trial): readonly RuleName[] | undefined {
  const usual = statusesOf(reference);
  const { added } = subtract(statusesOf(burst).map(String), usual.map(String));

  const rules = [...new Set(added)].map((text): RuleName | undefined => {
    if (text === 'no reply') return hasHung(burst, reference) ? undefined : 'overload';

    const status = Number(text);
    const reply = {
      step,
      status,
      usualStatuses: new Set(usual),
      isRefusal: () => true,
      isRefusedInSomeOrder: () => usual.some((one) => isRefusal(one) || step.refused?.includes(Number(one))),
      repeatsFirst: usual.includes(status),
      wasStruck: false,
    };
    return ruleForgiving({ ...reply, isInOrder: false }) ?? ruleForgiving({ ...reply, isInOrder: true });
  });
  return rules.every((rule) => rule !== undefined) ? rules : undefined;
}

/** A server may drop the connections that exceed its backlog. It hangs if most copies wait for longer than all of them take in turn. */
function hasHung({ copies }: Trial, reference: Trial): boolean {
  const inTurn = reference.copies.reduce((sum, one) => sum + one.completion.time - one.invocation.time, 0);
  const hung = copies.filter(
    ({ reply, invocation, completion }) => reply === undefined && completion.time - invocation.time > inTurn,
  );
  return 2 * hung.length > copies.length;
}
