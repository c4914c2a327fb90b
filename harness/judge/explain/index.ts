/** Gathers the facts of a violation from the checker's result and the run, for the narrator. `linearizable.ts` and `checks/` word the proof. */
import { dirname } from 'node:path';
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import { explanationOf } from '../../../checkers/transactions/explain.ts';
import { LOST_APPEND } from '../../../checkers/transactions/proofs/anomaly-text.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { Explanation } from '../../store/verdict.ts';
import { readTranslatedOps, type TranslatedReadOptions } from '../interpret/operations/read-translated.ts';
import { periodOf, sceneOf, type Fact, type Facts } from '../story/facts.ts';
import { narrate } from '../story/narrator.ts';
import { newLogLines } from '../story/new-lines.ts';
import { CheckExplainer } from './checks/index.ts';
import { StatusInterval } from './circumstances/status-interval.ts';
import { failedChecksOf } from './evidence.ts';
import { Explainer, type ExplainerOptions } from './linearizable.ts';
import { LostElementExplainer } from './lost/index.ts';
import { findLostUpdates } from './lost/updates.ts';
import { raceFacts } from './races/index.ts';
import { RunAccount } from './run-account.ts';

export type { Explanation };

export interface ExplainOptions extends ExplainerOptions {
  /** For a run: what it knows beyond its history, and the time of its logs at its start, in ms. */
  readonly run?: {
    readonly facts: readonly Fact[];
    readonly logEpoch: number;
    readonly isProgram?: boolean;
    readonly awaitsCode?: boolean;
  };
}

/** Returns undefined if no check has failed. Reads the history at most once. */
export async function explainFile(
  file: string,
  checks: readonly CheckResult[],
  translatedReadOptions: TranslatedReadOptions = {},
  options: ExplainOptions = {},
): Promise<Explanation | undefined> {
  const [check] = failedChecksOf(checks);
  if (check === undefined) return undefined;
  const account = new RunAccount(file, check);
  const read = (...readers: readonly ({ push(op: Op): void } | undefined)[]): Promise<unknown> =>
    readTranslatedOps(
      file,
      (op) => {
        for (const reader of readers) reader?.push(op);
        account.push(op);
      },
      translatedReadOptions,
    );

  const ofProof = async (): Promise<Facts> => {
    const objects = Explainer.forChecks(checks, options);
    if (objects !== undefined) {
      if (options.run !== undefined || !objects.pushHeldEvents()) await read(objects);
      return objects.facts();
    }
    const lost = LostElementExplainer.forChecks(checks);
    if (lost !== undefined) return read(lost).then(() => lost.facts(file));

    if (check.checker === 'transactions') {
      const { broken, hasFaults } = detailsOf([check], 'transactions')!;
      if (options.run !== undefined || hasFaults) await read();
      const { transactions, title } = broken[0]!;
      const spans = transactions.map(({ begin, end, node }) => ({ from: begin, until: end ?? begin, node }));
      const scene = sceneOf(account.faults.faults, spans, title === LOST_APPEND);
      return { finding: explanationOf(broken[0]!), period: periodOf(transactions), scene };
    }
    const [race] = violationDetailsOf([check], 'races')?.proofs ?? [];
    if (race !== undefined) return read().then(() => raceFacts(file, race));

    const explainer = new CheckExplainer(check);
    const interval = StatusInterval.forCheck(check);
    await read(explainer, interval);
    const updates = check.checker === 'final-sum' ? await findLostUpdates(file) : [];
    const { finding, events = [], ...facts } = explainer.facts();
    return {
      ...facts,
      finding: updates.length > 0 ? { ...finding, pattern: 'lost update' } : finding,
      events: [...(interval?.facts(file) ?? []), ...updates, ...events],
    };
  };

  const facts = await ofProof();
  const events = [...(facts.events ?? []), ...account.facts(facts), ...(options.run?.facts ?? [])];
  // The lines between two statuses are more telling than any others.
  if (
    options.run !== undefined &&
    !events.some((fact) => fact.kind === 'status change' && fact.lineCount > 0)
  ) {
    const lines = newLogLines(new RunFolder(dirname(file)).nodes, options.run.logEpoch, facts);
    events.push({ kind: 'logs', lines });
  }
  return narrate({
    ...facts,
    events,
    isProgram: options.run?.isProgram,
    awaitsCode: options.run?.awaitsCode === true,
  });
}
