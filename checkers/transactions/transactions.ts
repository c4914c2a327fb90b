/**
 * Determines which isolation levels a history of transactions satisfies. `judge.ts` decides lists, and
 * `registers/judge.ts` decides registers.
 *
 *  - `invalid`: the requested level is violated; the details have the smallest proof that was found.
 *  - `unknown`: the level could not be decided, or the transactions cannot be checked.
 *
 * `details`: `TransactionsDetails`; null if the history could not be read.
 */
import type { Op } from '../../history/op.ts';
import { OutOfBudget, catchOutOfBudget } from '../budget.ts';
import { CHANCE, DEFECT, INVALID, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { MalformedHistoryError, type PairingEvent, Pairing } from '../pairing.ts';
import { FaultLog } from '../run/faults.ts';
import type { Checker, CheckResult } from '../types.ts';
import { plural } from '../../history/wording.ts';
import type { LevelAnomaly } from './anomalies.ts';
import { titleOf } from './explain.ts';
import { implies, type Level, LEVELS, type RequestedLevel, strongestLevels } from './levels.ts';
import { type LevelCheckResult, checkLevels, LIMIT_MESSAGES, type TransactionOptions } from './limits.ts';
import { FAILED, Recording, UNKNOWN } from './recording.ts';
import { MalformedTransactionError } from './steps.ts';
import { Timings } from './timings.ts';
import { hasPredicates, PredicateHistory } from './predicates.ts';
import { decideRequestedLevel, levelToJudge, type RequestedLevelResult } from './requested.ts';
import { withCaveats } from '../caveats.ts';

export type TransactionsDetails = {
  /** The requested level. */
  readonly level: RequestedLevel;
  /** All transactions that were invoked, and those of them that were acknowledged. */
  readonly transactions: number;
  readonly committed: number;
  readonly keys: number;
  /** The strongest levels that hold. */
  readonly holds: readonly Level[];
  /** The weakest levels that are violated, each with a proof. If the requested level is violated, the first proof shows it. */
  readonly broken: readonly LevelAnomaly[];
  /** One proof for each further kind of anomaly that violates the requested level. */
  readonly others: readonly LevelAnomaly[];
  readonly undecided: readonly Level[];
  /** Op index of the runner's `final-reads` mark, if the history has one. */
  readonly finalReads: number | null;
  /** Set if the history has faults, for which an explanation must read it again. */
  readonly hasFaults?: true;
};

export const DEFAULT_LEVEL: Level = 'strict-serializable';

export class TransactionsChecker implements Checker {
  readonly #level: RequestedLevel;
  readonly #options: TransactionOptions;
  #recording: Recording;
  /** If the first transaction has predicates, the history is kept here and recorded anew for each check. */
  #predicates: PredicateHistory | undefined;
  readonly #pairing = new Pairing();
  #timings = new Timings();
  readonly #faults = new FaultLog();
  #finalReads: number | undefined;
  /** By process: the pending transaction. */
  readonly #pendingByProcess = new Map<Op['process'], number>();
  /** A malformed history takes precedence over unsupported transactions. */
  #malformedError: string | undefined;
  #malformedResult: number | undefined;
  #whyUnsupported: string | undefined;

  constructor(level: RequestedLevel = DEFAULT_LEVEL, options: TransactionOptions = {}) {
    this.#level = level;
    this.#options = options;
    this.#recording = new Recording(options.initial);
  }

  push(op: Op): void {
    if (this.#malformedError !== undefined) return;
    try {
      const paired = this.#pairing.push(op);
      if (paired === undefined) this.#recordRunnerOp(op);
      else if (this.#whyUnsupported === undefined) this.#onPairingEvent(paired);
    } catch (error) {
      if (error instanceof MalformedHistoryError)
        this.#malformedError = `malformed history: ${error.message}`;
      else if (error instanceof MalformedTransactionError) {
        this.#whyUnsupported = error.message;
        if (op.type === 'ok') this.#malformedResult = op.index;
      } else throw error;
    }
  }

  /** Checks the history so far. More ops may be pushed afterwards. */
  finish(): CheckResult {
    if (this.#predicates !== undefined) this.#expandPredicates(this.#predicates);
    const problem = this.#malformedError ?? this.#whyUnsupported;
    for (const one of problem === undefined ? this.#pendingByProcess.values() : [])
      this.#recording.recordUncommitted(one, -1, UNKNOWN);
    if (problem !== undefined)
      return this.#buildResult({ ...DEFECT, malformedResult: this.#malformedResult }, problem, null);
    if (this.#recording.length === 0)
      return this.#buildResult(TOO_FEW_OPERATIONS, 'there is no transaction to check', null);
    const { onDecided } = this.#options;
    const onEarlyResult =
      onDecided &&
      ((levelCheckResult: LevelCheckResult): void => onDecided(this.#resultOf(levelCheckResult)));
    const level = levelToJudge(this.#level, this.#predicates !== undefined);
    const checked = catchOutOfBudget(() => checkLevels(this.#recording, level, this.#options, onEarlyResult));
    if (checked instanceof OutOfBudget)
      return this.#buildResult(CHANCE, LIMIT_MESSAGES[checked.resource], null);
    return this.#resultOf(checked);
  }

  #resultOf(levelCheckResult: LevelCheckResult): CheckResult {
    const { judgement } = levelCheckResult;
    const evidence = {
      recording: levelCheckResult.recording,
      timings: this.#timings,
      faults: this.#faults.faults,
      finalReads: this.#finalReads,
      predicates: this.#predicates,
    };
    const decision = decideRequestedLevel(
      evidence,
      levelCheckResult,
      this.#level,
      this.#recording.repeatedWrites.size > 0,
    );
    const details = this.#buildDetails(levelCheckResult, decision);
    const { committed, transactions } = details;
    const countText = `${plural(committed, 'transaction')} on ${plural(details.keys, this.#predicates ? 'row' : 'key')}`;
    const others =
      details.holds.length === 0
        ? 'no level holds'
        : `${details.holds.join(' and ')} ${details.holds.length === 1 ? 'holds' : 'hold'} for the ${plural(committed, 'committed transaction')}`;
    if (decision.outcome === 'broken') {
      const anomalies = listViolatingAnomalies(
        details,
        levelToJudge(this.#level, this.#predicates !== undefined),
      ).map((kind) => ({ kind, summary: `not ${this.#level}: ${kind}` }));
      return { ...this.#buildResult(INVALID, `${anomalies[0]!.summary}; ${others}`, details), anomalies };
    }
    if (decision.outcome === 'undecided') {
      const hasRepeats = this.#recording.repeatedWrites.size > 0 || this.#recording.isRegisterHistory;
      const reason = judgement.exhaustedResource
        ? LIMIT_MESSAGES[judgement.exhaustedResource]
        : hasRepeats
          ? 'values were written more than once, so reads do not show which write they returned; write unique values'
          : 'the order of appends that no read returned is unknown; end with a read of every key';
      const conclusion = judgement.exhaustedResource || hasRepeats ? CHANCE : TOO_FEW_OPERATIONS;
      return this.#buildResult(conclusion, `${this.#level} is not decided: ${reason}`, details);
    }
    if (committed === 0) return this.#buildResult(TOO_FEW_OPERATIONS, 'no transaction committed', details);
    const rest =
      transactions > committed ? `; ${transactions - committed} more failed or have an unknown outcome` : '';
    const claim = `${countText} ${committed === 1 ? 'is' : 'are'} ${this.#level}`;
    if (this.#level === 'causal') return this.#causalResult(claim, rest, details);
    const isStrongest = details.holds.some((level) => level === this.#level || level === 'read-committed');
    const strongerSuffix = isStrongest ? '' : `, even ${details.holds.join(' and ')}`;
    return this.#buildResult(valid(committed), `${claim}${strongerSuffix}${rest}`, details);
  }

  /** Most users mean `session-causal` by causal consistency, so a pass of the weaker level says whether that holds. */
  #causalResult(claim: string, rest: string, details: TransactionsDetails): CheckResult {
    const passed = (text: string): CheckResult =>
      this.#buildResult(valid(details.committed), `${claim}${text}${rest}`, details);
    if (details.holds.some((level) => implies(level, 'session-causal'))) {
      const stronger = details.holds.filter((level) => level !== 'session-causal');
      return passed(` and session-causal${stronger.length === 0 ? '' : `, even ${stronger.join(' and ')}`}`);
    }

    const status = details.undecided.includes('session-causal') ? 'undecided' : 'broken';
    return withCaveats(passed(`, but session-causal is ${status}`), [
      {
        stance: 'scope',
        cause: 'advice',
        reason: `the level causal lets a client miss its own writes or go back in time, and session-causal, which forbids that, is ${status}`,
        remedy: 'require session-causal if the system promises it',
      },
    ]);
  }

  #recordRunnerOp(op: Op): void {
    if (op.process === 'runner' && op.f === 'final-reads') this.#finalReads = op.index;
    else this.#faults.push(op);
  }

  #onPairingEvent(pairingEvent: PairingEvent): void {
    if (this.#recording.length === 0 && hasPredicates(pairingEvent.invocation.value))
      this.#predicates ??= new PredicateHistory();
    if (this.#predicates === undefined) this.#record(pairingEvent);
    else this.#predicates.push(pairingEvent);
  }

  #expandPredicates(predicates: PredicateHistory): void {
    this.#recording = new Recording();
    this.#timings = new Timings();
    this.#pendingByProcess.clear();
    try {
      if (this.#whyUnsupported === undefined)
        for (const paired of predicates.expandedEvents()) this.#record(paired);
    } catch (error) {
      if (!(error instanceof MalformedTransactionError)) throw error;
      this.#whyUnsupported = error.message;
    }
  }

  #record(pairingEvent: PairingEvent): void {
    const { index, process, value } = pairingEvent.invocation;
    if (pairingEvent.kind === 'invoked') {
      this.#timings.onInvocation(pairingEvent.invocation);
      // `Number` only narrows the type: client ops always have numeric processes.
      this.#pendingByProcess.set(process, this.#recording.begin(Number(process), index, value));
      return;
    }
    const { completion } = pairingEvent;
    this.#timings.onCompletion(pairingEvent.invocation, completion);
    const transaction = this.#pendingByProcess.get(process)!;
    this.#pendingByProcess.delete(process);
    if (completion.type === 'fail' && completion.error)
      this.#recording.errors.set(transaction, completion.error);
    if (completion.type === 'ok')
      this.#recording.recordCommit(transaction, completion.index, completion.value);
    else
      this.#recording.recordUncommitted(
        transaction,
        completion.index,
        completion.type === 'fail' ? FAILED : UNKNOWN,
      );
  }

  #buildDetails(
    { judgement, notes }: LevelCheckResult,
    anomalies: RequestedLevelResult,
  ): TransactionsDetails {
    const { violatedLevels, undecidedLevels } = judgement;
    const holds = LEVELS.filter((level) => !violatedLevels.has(level) && !undecidedLevels.has(level));
    return {
      level: this.#level,
      transactions: this.#recording.length,
      committed: this.#recording.committedTransactions.length,
      keys: this.#recording.keys.length,
      holds: strongestLevels(holds),
      broken: anomalies.broken.map((anomaly, at) =>
        at === 0 ? { ...anomaly, sentences: [...anomaly.sentences, ...notes] } : anomaly,
      ),
      others: anomalies.others,
      undecided: [...undecidedLevels],
      finalReads: this.#finalReads ?? null,
      ...(this.#faults.faults.length > 0 && { hasFaults: true as const }),
    };
  }

  #buildResult(conclusion: Conclusion, summary: string, details: TransactionsDetails | null): CheckResult {
    return { checker: 'transactions', ...conclusion, summary, details };
  }
}

/** Returns the names of the anomalies that violate the requested level. `broken` also has those of stronger levels. */
function listViolatingAnomalies(
  { level, broken, others }: TransactionsDetails,
  judgedLevel: Level,
): readonly string[] {
  const isLevel = (name: RequestedLevel): name is Level => LEVELS.some((one) => one === name);
  const violates = (anomaly: LevelAnomaly, index: number): boolean =>
    index === 0 || anomaly.level === level || (isLevel(anomaly.level) && implies(judgedLevel, anomaly.level));
  return [...new Set([...broken.filter(violates), ...others].map(titleOf))];
}
