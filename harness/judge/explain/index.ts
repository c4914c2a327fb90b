/** Explains a violation, using the checker's result and the history. `linearizable.ts` and `checks/` have the wording. */
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import { isStillProgressing, waitSentence, type Waited } from '../../../checkers/run/waited.ts';
import { explanationOf } from '../../../checkers/transactions/explain.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import { readTranslatedOps, type TranslatedReadOptions } from '../interpret/operations/read-translated.ts';
import { CheckExplainer } from './checks/index.ts';
import { StatusInterval } from './checks/status-interval.ts';
import type { ContextRow } from './context-rows.ts';
import { failedChecksOf } from './evidence.ts';
import { explainFailedRestart } from './failed-restart.ts';
import { Explainer, type LeaderOptions } from './linearizable.ts';
import { LostElementExplainer } from './lost/index.ts';
import { LostUpdates } from './lost/updates.ts';
import {
  periodOf,
  powerLossSentences,
  undidDataDuring,
  WHOLE_RUN,
  type ProofPeriod,
} from './power-losses.ts';
import { explainRace } from './races/index.ts';
import { RunAccount } from './run-account.ts';

export interface Explanation {
  /**
   * The kind of violation, such as `stale read` or `lost write`. Prefixed with `split brain` if there were also two
   * leaders.
   */
  readonly pattern: string;
  readonly sentences: readonly string[];
  /** Lines that follow the sentences, in a font of fixed width and without wrapping. */
  readonly figure?: readonly string[] | undefined;
  /** The operations that the sentences cite, and that the counterexample of `linearizable` lacks. */
  readonly context?: readonly ContextRow[] | undefined;
  /** For each cited operation of a user's simulated system: its lines in brief, and those of `sentences` that are about them. */
  readonly sources?:
    | readonly {
        readonly op: number;
        readonly lines: readonly string[];
        readonly sentences: readonly string[];
      }[]
    | undefined;
}

export interface ExplainOptions extends LeaderOptions {
  readonly interruptions?: readonly KillSentence[];
}

/** A sentence about the call in which a fault killed a simulated node at `time`, in ns. */
export interface KillSentence {
  readonly time: number;
  readonly sentence: string;
}

/** Explains the violation, and adds what power losses undid. */
export async function explainFile(
  file: string,
  checks: readonly CheckResult[],
  translatedReadOptions: TranslatedReadOptions = {},
  options: ExplainOptions = {},
): Promise<Explanation | undefined> {
  const [check] = failedChecksOf(checks);
  if (check === undefined) return undefined;
  const account = new RunAccount(file, check);
  const read: ReadOps = (onOp) =>
    readTranslatedOps(
      file,
      (op) => {
        onOp(op);
        account.push(op);
      },
      translatedReadOptions,
    );
  const found =
    (await explainObjects(file, checks, read, options)) ?? (await explainCheck(file, check, read, account));
  const { interruptions = [] } = options;
  const { pattern, sentences, figure, context, period = WHOLE_RUN, waited } = found;
  // No wait brings back what a power loss has undone.
  const mayBeLate = waited !== undefined && (isStillProgressing(waited) || !undidDataDuring(checks, period));
  return {
    pattern,
    sentences: [
      ...account.throwingSentences(),
      ...sentences,
      ...account.attemptSentences(sentences),
      ...account.service(period).sentences,
      ...powerLossSentences(checks, period),
      ...(mayBeLate ? [waitSentence(waited)] : []),
      ...interruptions
        .filter(({ time }) => time >= (period.earliestStop ?? 0))
        .map(({ sentence }) => sentence),
    ],
    ...(figure && { figure }),
    ...(context && { context }),
  };
}

type TimedExplanation = Explanation & { readonly period?: ProofPeriod; readonly waited?: Waited | undefined };

/** Rereads the history with the options that the judge used. */
type ReadOps = (onOp: (op: Op) => void) => Promise<unknown>;

/** Returns undefined unless there is a counterexample of linearizability, or a lost element. */
async function explainObjects(
  file: string,
  checks: readonly CheckResult[],
  read: ReadOps,
  options: ExplainOptions,
): Promise<TimedExplanation | undefined> {
  const explainer = Explainer.forChecks(checks, options) ?? LostElementExplainer.forChecks(checks);
  if (explainer === undefined) return undefined;
  if (!(explainer instanceof Explainer && explainer.pushHeldHistory()))
    await read((op) => explainer.push(op));
  if (explainer instanceof LostElementExplainer) return explainer.finish(file);
  return { ...explainer.finish(), period: explainer.period };
}

async function explainCheck(
  file: string,
  check: CheckResult,
  read: ReadOps,
  account: RunAccount,
): Promise<TimedExplanation> {
  if (check.checker === 'transactions') {
    const anomaly = detailsOf([check], 'transactions')!.broken[0]!;
    return { ...explanationOf(anomaly), period: periodOf(anomaly.transactions) };
  }
  const [race] = violationDetailsOf([check], 'races')?.proofs ?? [];
  if (race !== undefined)
    return { ...explainRace(file, race), period: { from: race.from, endTime: race.until } };

  const specific = explainFailedRestart([check]) ?? (await LostUpdates.forChecks([check])?.finish(file));
  if (specific !== undefined) return specific;
  const explainer = new CheckExplainer(check);
  const interval = StatusInterval.forCheck(check);
  const push = (op: Op): void => {
    explainer.push(op);
    interval?.push(op);
  };
  await read(push);
  const text = explainer.finish(interval?.sentences(file), (period) => account.service(period).faults);
  return { ...text, period: explainer.period, waited: explainer.waitedForLoss };
}
