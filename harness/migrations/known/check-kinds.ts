/** The kinds that earlier releases gave to the anomalies of checks, which files of known findings may still list. */
import type { Anomaly } from '../../../checkers/anomalies.ts';
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { innermostFunction } from '../../../checkers/run/crashes/crashing-function.ts';
import { waitingFunctions } from '../../../checkers/run/waiting-functions.ts';
import { deriveFindingKind } from '../../judge/findings/finding.ts';

interface Check {
  readonly checker: string;
  readonly summary: string;
}

/** These checks derived a kind from the summary of each anomaly. */
const NAMED_BY_SUMMARY = ['watch', 'lease', 'assertions'];

/** The reasons of `checkers/linearizable/reasons/families.ts` whose violations at first had no pattern of their own. */
const LATER_REASONS = [
  'whole values',
  'repeated piece',
  'overwritten start',
  'lost update',
  'repeated result',
  'missed changes',
  'skipped value',
];

export const formerPatternOf = (reason = ''): string | undefined =>
  LATER_REASONS.includes(reason) ? 'no order explains it' : undefined;

/** Up to 0.8.0, the signature of a stall had a hash of all waiting functions, however many they were. */
export const formerWaitingFunctions = (threads: Parameters<typeof waitingFunctions>[0]): string | undefined =>
  waitingFunctions(threads, Infinity);

/** Returns the former kinds that other defects had too. */
export function formerWideKinds({ checker, summary }: Check, kind: string): readonly string[] {
  // At first, these checks named no kind of violation.
  if (checker === 'linearizable')
    return [/^not linearizable( on key …)?/.exec(deriveFindingKind(summary))?.[0] ?? []].flat();
  if (checker === 'workload') return ['workload violation'];
  const { generalPattern, quotes, reports } = traitsOfCheck(checker);
  const general = quotes === undefined && reports === undefined ? generalPattern : undefined;
  // Release 0.2 left the numbers out of an assertion's kind.
  const withoutNumbers = checker === 'assertions' ? kind.replace(/ \(numbers [\d, ]+\)$/, '') : kind;
  return [general ?? [], withoutNumbers === kind ? [] : withoutNumbers].flat();
}

/** Returns the other former kinds of the anomaly at `place`. `pattern` is that of the check's explanation. */
export function formerKinds(
  { checker, summary }: Check,
  anomalies: readonly Anomaly[],
  place: number,
  pattern: string | undefined,
): readonly string[] {
  const own = anomalies[place]!.summary;
  const isNamed = place === 0 || summary.includes(own.replace(/^".*?": /, ''));
  const isPattern = place === 0 && !anomalies.some(({ kind }) => kind === pattern);
  return [
    ...(isNamed ? [deriveFindingKind(inFormerWording(summary))] : []),
    ...(isPattern && pattern !== undefined ? [pattern] : []),
    ...(NAMED_BY_SUMMARY.includes(checker) ? [deriveFindingKind(own.split(' · ', 1)[0]!)] : []),
  ];
}

/** Returns a summary in the words of the releases that derived signatures from it. */
function inFormerWording(summary: string): string {
  return summary
    .replace(/^(not linearizable.*?): no valid order allows /s, '$1: nothing explains ')
    .replace(/; thrown in .*?:\d+\)?(?=; |, and \d+ more|$)/, '')
    .replaceAll(' elements (including ', ' elements (')
    .replace(/( generated more than once): id (.*) was returned /s, '$1: $2 ');
}

/**
 * Returns the function after which 0.5.0 named a crash, even if it was the simulator's. A `fetch` that is not awaited then had no
 * frames of its caller, so the name came from the stack of its cause.
 */
export function formerFunction(error: string, following: readonly string[]): string | undefined {
  const cause = following.findIndex((line) => line.includes('[cause]: '));
  const isFloatingFetch =
    error.includes('fetch failed') &&
    cause > 0 &&
    !following.slice(0, cause).some((line) => line.includes(' at async '));
  return innermostFunction(error, isFloatingFetch ? following.slice(cause) : following);
}
