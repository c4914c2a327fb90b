/**
 * Selects the list or register algorithm for the recorded transactions, and runs it within the time and memory limits.
 */
import type { Json } from '../../history/op.ts';
import { Budget, type LimitedResource, WORK_PER_MS } from '../budget.ts';
import type { CheckResult } from '../types.ts';
import { initialValueHint } from './initial-value-hint.ts';
import { type JudgedTransactions, judgeLists, type Proof } from './judge.ts';
import { type Level, LEVELS } from './levels.ts';
import type { Recording } from './recording.ts';
import { judgeRegisters } from './registers/judge.ts';
import { judgeRepeatedElements } from './lists/repeated-elements.ts';

export interface TransactionOptions {
  /** The initial value: one value for all keys, or an object with a value per key. */
  readonly initial?: Json | undefined;
  /**
   * The time limit in ms. Converted to an amount of work, so that the verdict does not depend on the machine's load.
   */
  readonly timeout?: number | undefined;
  /**
   * The deadline, as a `performance.now()` value. Replaces `timeout`, and lets the levels that were not requested use
   * all remaining time.
   */
  readonly deadline?: number | undefined;
  /** The memory limit in bytes. */
  readonly memory?: number | undefined;
  /** Called with a preliminary result as soon as the requested level is decided, if other levels are still open. */
  readonly onDecided?: ((result: CheckResult) => void) | undefined;
}

export interface LevelCheckResult {
  readonly judgement: JudgedTransactions;
  /** The recording that the proofs refer to. */
  readonly recording: Recording;
  /** The exact dependencies between the transactions, if reads determine them. */
  readonly dependencies?: JudgedTransactions['dependencies'];
  /** Sentences to add to the proofs. */
  readonly notes: readonly string[];
}

export const LIMIT_MESSAGES: { readonly [resource in LimitedResource]: string } = {
  time: 'the time limit was reached; allow more with faultline check --timeout',
  work: 'the search reached its limit; allow more time with faultline check --timeout',
  memory: 'the memory limit was reached; allow more with faultline check --memory',
};

/** The work budget for trying the assignments of appends to the repeated elements of a list. */
const APPEND_ASSIGNMENT_BUDGET = 2000 * WORK_PER_MS;

/** Throws `OutOfBudget` if a limit is reached before any level is decided. */
export function checkLevels(
  recording: Recording,
  requestedLevel: Level,
  { initial = null, timeout = 120_000, deadline, memory = Infinity }: TransactionOptions,
  onDecided?: (levelCheckResult: LevelCheckResult) => void,
): LevelCheckResult {
  const budget = new Budget(
    deadline === undefined ? { work: timeout * WORK_PER_MS, memory } : { deadline, memory },
  );
  const hints = ({ misreads = [] }: JudgedTransactions): readonly string[] => {
    const hasGarbage = initial === null && misreads.some(({ name }) => name === 'garbage read');
    const hint = hasGarbage ? initialValueHint(recording) : undefined;
    return hint === undefined ? [] : [hint];
  };
  if (recording.isRegisterHistory) {
    recording.resolveNullReads();
    const judgement = judgeRegisters(recording, {
      requestedLevel,
      budget,
      otherLevels: deadline === undefined ? 'brief' : 'unlimited',
      onDecided:
        onDecided &&
        ((earlyJudgement) =>
          onDecided({ judgement: earlyJudgement, recording, notes: hints(earlyJudgement) })),
    });
    return { judgement, recording, notes: hints(judgement) };
  }
  const notes = initial === null ? [] : ['Lists are shown without their initial elements.'];
  const [truncated] = recording.truncatedReads;
  if (truncated !== undefined) {
    const proof: Proof = {
      kind: 'misread',
      misread: { name: 'initial value lost', ...truncated, element: -1, other: -1 },
    };
    const violatedLevels = new Map(LEVELS.map((level) => [level, proof]));
    return { judgement: { violatedLevels, undecidedLevels: new Set() }, recording, notes: [] };
  }
  budget.checkMemory(60 * recording.stepKeys.length);
  if (recording.repeatedWrites.size === 0) {
    const judgement = judgeLists(recording);
    return {
      judgement,
      recording,
      dependencies: judgement.dependencies,
      notes: [...notes, ...hints(judgement)],
    };
  }
  const lists = judgeRepeatedElements(
    recording,
    budget,
    budget.subBudget(deadline === undefined ? APPEND_ASSIGNMENT_BUDGET : Infinity),
  );
  if (lists.omitsElements) notes.push('Values that were appended to a list more than once are not shown.');
  return { ...lists, notes: [...notes, ...hints(lists.judgement)] };
}
