/** Checks a history file. Uses only the recorded data and the given options. */
import { CHANCE } from '../../checkers/conclusion.ts';
import { dirname } from 'node:path';
import {
  readCallErrors,
  readTracedCrashes,
  readRunLogs,
  readSdkOutputs,
  readWaitingThreads,
} from './logs.ts';
import { canSegment, LongHistory, isLikelyLongHistory } from './long-history.ts';
import type { LinearizableDetails } from '../../checkers/linearizable/details.ts';
import { INVENTED_CLIENTS } from '../../history/formats/operations.ts';
import { SPLIT_CLIENTS } from '../../history/formats/ties.ts';
import { LONG_HISTORY_BYTES } from '../../history/long.ts';
import type { FormatName, TornLine } from '../../history/reader.ts';
import { readTranslatedOps, type TranslatedReadOptions } from './interpret/operations/read-translated.ts';
import { waitingFunctions } from '../../checkers/run/waiting-functions.ts';
import { formerWaitingFunctions } from '../migrations/known/check-kinds.ts';

import type { Op } from '../../history/op.ts';
import { withAbsentReadsJudged } from './absent-reads.ts';
import type { JudgeOptions, JudgeResult } from './options.ts';
import type { FileFacts } from '../../history/formats/facts.ts';
import { withUnreadParts } from './unread-parts.ts';
import { RunningCheck, type PartialResultListener } from './running-check.ts';

export type { JudgeOptions, JudgeResult, Supervisor } from './options.ts';
export { RunningCheck };

/** Checks a history file. Throws `HistoryFormatError` if the file is not a history. */
export async function judge(file: string, judgeOptions: JudgeOptions): Promise<JudgeResult> {
  const { onProgress: _, ...readOptions } = judgeOptions.readOptions ?? {};
  const read = (onOp: (op: Op) => void): unknown => readTranslatedOps(file, onOp, readOptions);
  return withAbsentReadsJudged(await judgeAsRecorded(file, judgeOptions), read, judgeOptions);
}

async function judgeAsRecorded(file: string, judgeOptions: JudgeOptions): Promise<JudgeResult> {
  const optionsWithLogs = {
    logs: () => readRunLogs(file),
    callErrorsOf: (node: string) => readCallErrors(file, node),
    tracedCrashes: () => readTracedCrashes(dirname(file)),
    stuckIn() {
      const threads = readWaitingThreads(dirname(file)) ?? [];
      return [waitingFunctions(threads), formerWaitingFunctions(threads)];
    },
    sdkOutputs: () => readSdkOutputs(file),
    ...judgeOptions,
  };
  // Do not check in segments if a witness is requested: it lists every operation, so it cannot be built in bounded
  // memory.
  const maySegment =
    canSegment(optionsWithLogs.checks, optionsWithLogs.workload.model) &&
    !optionsWithLogs.linearizable?.witness;
  if (maySegment && isLikelyLongHistory(file)) return judgeInSegments(file, optionsWithLogs);
  const judgement = new RunningCheck(optionsWithLogs);
  const notes = new HistoryReadNotices();
  let isLong = false;
  const format = await readTranslatedOps(file, (op) => judgement.push(op), {
    ...optionsWithLogs.readOptions,
    ...notes.listeners,
    onProgress: (bytes) => {
      isLong = maySegment && bytes > LONG_HISTORY_BYTES;
      return isLong || judgement.isStopped ? 'stop' : optionsWithLogs.readOptions?.onProgress?.(bytes);
    },
  });
  if (isLong) return judgeInSegments(file, optionsWithLogs);
  return finishJudgement(judgement, notes, format, optionsWithLogs);
}

async function judgeInSegments(file: string, judgeOptions: JudgeOptions): Promise<JudgeResult> {
  const { readOptions = {}, timeout, isTimeoutDefault = false } = judgeOptions;
  const deadline = judgeOptions.supervisor?.deadline ?? judgeOptions.limits?.deadline;
  const longHistory = new LongHistory(file, readOptions, timeout, isTimeoutDefault, deadline);
  const judgement = new RunningCheck(judgeOptions, longHistory);
  const notes = new HistoryReadNotices();
  let isLate = false;
  const format = await longHistory.rereadHistory(
    (op) => judgement.push(op),
    () => (isLate = longHistory.isTimedOut),
    notes.listeners,
  );
  const judgeResult = await finishJudgement(judgement, notes, format, isLate ? {} : judgeOptions);
  if (!isLate) return judgeResult;
  // The time limit ended reading early, so no check has seen the whole history.
  const seconds = longHistory.timeLimit() / 1000;
  const summary = `no verdict within ${seconds} s: ${judgeResult.ops} operations were read; allow more with faultline check --timeout`;
  const checks = [{ checker: 'linearizable', ...CHANCE, summary, details: null }];
  return { ...judgeResult, verdict: 'unknown', checks };
}

async function finishJudgement(
  judgement: RunningCheck,
  { tornLine, changes, facts }: HistoryReadNotices,
  format: FormatName,
  { supervisor, workload }: Partial<Pick<JudgeOptions, 'supervisor' | 'workload'>>,
): Promise<JudgeResult> {
  const file = { torn: tornLine, format, changes, hasSeparateSums: facts?.hasSeparateSums };
  // An early result must not outlive the doubt about a field.
  const onPartial: PartialResultListener | undefined =
    supervisor && facts?.suspects[0] === undefined
      ? ({ pending, ...partial }) => supervisor.onPartial({ ...partial, ...file }, pending)
      : undefined;
  const result = await judgement.finish(onPartial);
  const checks =
    changes.includes(INVENTED_CLIENTS) || changes.includes(SPLIT_CLIENTS)
      ? result.checks.map(withoutSessions)
      : result.checks;
  return withUnreadParts({ ...result, checks, ...file }, facts, workload?.model);
}

/** The weaker guarantees are those of sessions, which a history does not show if its processes are made up. */
function withoutSessions<Check extends { readonly details: unknown }>(check: Check): Check {
  const { stillHolds, ...details } = Object(check.details) as Partial<LinearizableDetails>;
  return stillHolds === undefined ? check : { ...check, details };
}

/** Collects what the reader reports about the file. */
class HistoryReadNotices {
  tornLine: TornLine | undefined;
  facts: FileFacts | undefined;
  readonly changes: string[] = [];
  readonly listeners: Pick<TranslatedReadOptions, 'onTorn' | 'onChange' | 'onFacts'> = {
    onFacts: (facts) => (this.facts = facts),
    onTorn: (line) => (this.tornLine = line),
    onChange: (change) => this.changes.push(change),
  };
}
