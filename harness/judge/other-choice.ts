/**
 * Which other choice of the user would turn a verdict: said only where the history was judged with it, and
 * only tried where the counterexample shows that it may.
 */
import { formatValue } from '../../history/notation.ts';
import type { CounterexampleDetails, LinearizableDetails } from '../../checkers/linearizable/linearizable.ts';
import type { Verdict } from '../../checkers/types.ts';
import type { Json } from '../../history/op.ts';
import { shellWord } from '../words/shell-words.ts';
import type { Judged } from './judge.ts';
import type { Meaning, Said } from './interpretation.ts';

export interface OtherChoice {
  /** As it is typed. */
  readonly option: string;
  readonly verdict: Verdict;
  /** For people. */
  readonly why: string;
}

interface Choice {
  readonly wishes: Partial<Said>;
  readonly option: string;
  readonly why: string;
}

/** More than this is not worth a hint, ms. */
export const PATIENCE_MS = 10_000;

/** `judgeWith`: the verdict of the same history where the user says this too, within `PATIENCE_MS`. */
export async function otherChoice(
  meaning: Meaning,
  { verdict, checks }: Pick<Judged, 'verdict' | 'checks'>,
  judgeWith: (wishes: Partial<Said>) => Promise<Verdict>,
): Promise<OtherChoice | undefined> {
  const found = checks.find(({ checker }) => checker === 'linearizable');
  if (found === undefined || found.verdict === 'unknown') return undefined;
  // The checker documents its details so.
  const details = found.details as unknown as LinearizableDetails | null;
  const counterexample = details?.keys[0]?.counterexample;
  const choices =
    verdict === 'valid' ? ofValid(meaning) : counterexample ? ofInvalid(meaning, counterexample) : [];
  for (const { wishes, option, why } of choices) {
    const other = await judgeWith(wishes);
    if (other !== verdict && other !== 'unknown') return { option, verdict: other, why };
  }
  return undefined;
}

/** Where the user took nil reads for unknown: may the verdict rest on it? */
function ofValid({ nilReads }: Meaning): readonly Choice[] {
  if (nilReads.value !== 'unknown') return [];
  return [
    {
      wishes: { nilReads: 'initial' },
      option: '--nil-reads initial',
      why: 'some reads of nil can only be explained if they say nothing',
    },
  ];
}

function ofInvalid(
  { model, initial, nilReads, failedCas }: Meaning,
  { operations, blocked }: CounterexampleDetails,
): readonly Choice[] {
  const known = operations.filter(({ outcome }) => outcome === 'known');
  const choices: Choice[] = [];
  const last = operations.find(({ invoke }) => invoke === blocked);
  const held = last === undefined ? undefined : heldBefore(last);
  const isWritten = known.some(
    ({ f, value }) => f !== 'read' && f !== 'get' && isSame(writtenBy(f, value), held),
  );
  const canStart = model !== undefined && ['register', 'cas-register', 'kv'].includes(model.value);
  if (canStart && initial.from === 'default' && held !== undefined && held !== null && !isWritten) {
    choices.push({
      wishes: { init: held },
      option: `--init ${shellWord(formatValue(held))}`,
      why: `if the object held ${formatValue(held)} before the first operation`,
    });
  }
  if (
    nilReads.value === 'initial' &&
    known.some(({ f, result }) => (f === 'read' || f === 'get') && result === null)
  ) {
    choices.push({
      wishes: { nilReads: 'unknown' },
      option: '--nil-reads unknown',
      why: 'if a read of nil says nothing; here it saw that the object holds nil',
    });
  }
  if (failedCas.value === 'observed' && known.some(({ f, result }) => f === 'cas' && result === false)) {
    choices.push({
      wishes: { failedCas: 'dropped' },
      option: '--failed-cas dropped',
      why: 'if a failed cas says nothing; here it saw another value',
    });
  }
  return choices;
}

/** What the object held when this one found it, by its answer. */
function heldBefore({ f, value, result }: CounterexampleDetails['operations'][number]): Json | undefined {
  if (f === 'read' || f === 'get') return result;
  return f === 'cas' && result !== false && Array.isArray(value) ? (value as readonly Json[])[0] : undefined;
}

function writtenBy(f: string, value: Json): Json | undefined {
  return f === 'cas' && Array.isArray(value) ? (value as readonly Json[])[1] : value;
}

function isSame(a: Json | undefined, b: Json | undefined): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
