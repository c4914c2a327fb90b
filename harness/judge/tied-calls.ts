/** Judges a history in which calls share clock ticks, under as many of the rules of `history/formats/ties.ts` as it takes. */
import { traitsOfCheck } from '../../checkers/catalogue.ts';
import { isRealTime } from '../../checkers/transactions/levels.ts';
import type { Verdict } from '../../checkers/types.ts';
import type { TieReport, TieRule } from '../../history/formats/ties.ts';
import type { Interpretation } from './interpret/interpretation.ts';
import type { JudgeResult } from './options.ts';
import { asUndecided } from './undecided.ts';

export interface TiedReading {
  readonly verdict: Verdict;
  readonly judged: JudgeResult;
}

const TOO_COARSE =
  'the clock is too coarse: nearly all operations overlap, so little orders the calls of different clients; record the times in microseconds or nanoseconds';
const LINES_IN_DOUBT =
  'the history is valid if calls of different clients in one clock tick are concurrent, but invalid if the lines are in the order of events; if they are, give each op an index, and otherwise record finer times';

/** A check that ignores real time loses nothing by added order between clients. Any other starts with the first turn. */
export function firstTieRule({ checks, level }: Pick<Interpretation, 'checks' | 'level'>): TieRule {
  const usesRealTime =
    level === undefined
      ? checks.some((name) => !traitsOfCheck(name).followsClients)
      : isRealTime(level.value);
  return usesRealTime ? 0 : 'clients';
}

/** `first` was judged under the turn 0. Finds every violation that follows from real time and the order of any one client. */
export async function settleTies<Reading extends TiedReading>(
  first: Reading,
  { turns, followsLines, isTooCoarse }: TieReport,
  judge: (rule: TieRule) => Promise<Reading>,
): Promise<Reading> {
  if (first.verdict !== 'valid') return first;

  const strict = turns > 0 || followsLines ? await judge('lines') : first;
  let passed = strict;
  if (strict.verdict !== 'valid') {
    passed = first;
    for (let turn = 1; turn < turns; turn++) {
      const reading = await judge(turn);
      if (reading.verdict !== 'valid') return reading;
    }
    if (followsLines && strict.verdict === 'invalid') return undecided(first, LINES_IN_DOUBT);
  }
  return isTooCoarse && !followsLines ? undecided(passed, TOO_COARSE) : passed;
}

function undecided<Reading extends TiedReading>(reading: Reading, summary: string): Reading {
  return { ...reading, verdict: 'unknown', judged: asUndecided(reading.judged, summary) };
}
