/**
 * Finds an option that would change the verdict. An option is tried only if the result suggests that it may help, and
 * is reported after a recheck confirms the change. A recheck would double the time for a long history, so an option that only
 * discards results of its counterexample is reported without one.
 */
import { detailsOf } from '../../checkers/details.ts';
import { formatValue } from '../../history/notation.ts';
import { heldEventsOf } from '../../checkers/linearizable/held-events.ts';
import type { CounterexampleDetails } from '../../checkers/linearizable/linearizable.ts';
import type { Verdict } from '../../checkers/types.ts';
import type { Json } from '../../history/op.ts';
import { shellWord } from '../../platform/text/shell-words.ts';
import type { JudgeResult } from './judge.ts';
import type { Interpretation, UserOptions } from './interpret/interpretation.ts';

export interface RecheckSuggestion {
  /** The option as typed on the command line. */
  readonly option: string;
  /** The verdict with that option, or `unknown` if there was no recheck. */
  readonly verdict: Verdict;
  /** The explanation shown to the user. */
  readonly why: string;
}

interface RecheckChoice {
  readonly checkRequest: Partial<UserOptions>;
  readonly option: string;
  readonly reason: string;
}

/** The time limit in ms for a recheck that only produces a hint. */
export const RECHECK_TIMEOUT_MS = 10_000;

/** `judgeWith` rechecks the history with additional options, within `RECHECK_TIMEOUT_MS`. */
export async function suggestRecheck(
  interpretation: Interpretation,
  { verdict, checks }: Pick<JudgeResult, 'verdict' | 'checks'>,
  judgeWith: (checkRequest: Partial<UserOptions>) => Promise<Verdict>,
): Promise<RecheckSuggestion | undefined> {
  const found = checks.find(({ checker }) => checker === 'linearizable');
  if (found === undefined || found.verdict === 'unknown') return undefined;
  const details = detailsOf(checks, 'linearizable');
  const counterexample = details?.keys[0]?.counterexample;
  const choices =
    verdict === 'valid'
      ? recheckForValid(interpretation)
      : counterexample
        ? recheckForInvalid(interpretation, counterexample)
        : [];
  for (const { checkRequest, option, reason } of choices) {
    if (counterexample && isLong(counterexample) && checkRequest.init === undefined)
      return { option, verdict: 'unknown', why: reason };

    const other = await judgeWith(checkRequest);
    if (other !== verdict && other !== 'unknown') return { option, verdict: other, why: reason };
  }
  return undefined;
}

/** Returns a sentence without its first word, which is "with". */
export function describeSuggestion({ option, verdict, why }: RecheckSuggestion): string {
  return `${option} it ${verdict === 'unknown' ? 'may be valid' : `is ${verdict}`}: ${why}`;
}

/** Suggests a recheck if a valid verdict may depend on `--nil-reads unknown`. */
function recheckForValid({ nilReads }: Interpretation): readonly RecheckChoice[] {
  if (nilReads.value !== 'unknown') return [];
  return [
    {
      checkRequest: { nilReads: 'initial' },
      option: '--nil-reads initial',
      reason: 'some reads of nil fit only if their results are ignored',
    },
  ];
}

function recheckForInvalid(
  { model, initial, nilReads, failedCas, isFaultlineRun, mayNilBeUnknown }: Interpretation,
  counterexample: CounterexampleDetails,
): readonly RecheckChoice[] {
  // In a run of Faultline, an option that makes the history valid only hides the violation.
  if (isFaultlineRun) return [];
  const { operations, blocked, reason } = counterexample;
  const knownOperations = operations.filter(({ outcome }) => outcome === 'known');
  const choices: RecheckChoice[] = [];
  const last = operations.find(({ invoke }) => invoke === blocked);
  const readValue = last === undefined ? undefined : observedValue(last);
  const isWritten = knownOperations.some(
    ({ f, value }) => f !== 'read' && f !== 'get' && isSameValue(valueWrittenBy(f, value), readValue),
  );
  const canStart = model !== undefined && ['register', 'cas-register', 'kv'].includes(model.value);
  const isUnexplained = readValue !== undefined && readValue !== null && !isWritten;
  const isWorthTrying = !isLong(counterexample) || reason?.claims.some(({ is }) => is === 'may be initial');
  if (canStart && initial.from === 'default' && isUnexplained && isWorthTrying) {
    choices.push({
      checkRequest: { init: readValue },
      option: `--init ${shellWord(formatValue(readValue))}`,
      reason: `use it only if the object held ${formatValue(readValue)} before the first operation`,
    });
  }
  if (
    mayNilBeUnknown &&
    nilReads.value === 'initial' &&
    knownOperations.some(({ f, result }) => (f === 'read' || f === 'get') && result === null)
  ) {
    choices.push({
      checkRequest: { nilReads: 'unknown' },
      option: '--nil-reads unknown',
      reason:
        'use it only if the client recorded failed reads as nil, as Knossos allows; otherwise the violation is real',
    });
  }
  if (
    failedCas.value === 'observed' &&
    knownOperations.some(({ f, result }) => f === 'cas' && result === false)
  ) {
    choices.push({
      checkRequest: { failedCas: 'dropped' },
      option: '--failed-cas dropped',
      reason: 'use it only if a cas can fail without having found another value',
    });
  }
  return choices;
}

const isLong = (counterexample: CounterexampleDetails): boolean => heldEventsOf(counterexample) !== undefined;

/** Returns the value that the operation observed, according to its result. */
function observedValue({ f, value, result }: CounterexampleDetails['operations'][number]): Json | undefined {
  if (f === 'read' || f === 'get') return result;
  return f === 'cas' && result !== false && Array.isArray(value) ? (value as readonly Json[])[0] : undefined;
}

function valueWrittenBy(f: string, value: Json): Json | undefined {
  return f === 'cas' && Array.isArray(value) ? (value as readonly Json[])[1] : value;
}

function isSameValue(a: Json | undefined, b: Json | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
