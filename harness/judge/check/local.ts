/** Checks histories in the current thread. */
import { HistoryFormatError } from '../../../history/reader.ts';
import { AmbiguousHistoryError } from '../interpret/operations/ambiguous-history-error.ts';
import type { Progress } from '../check-progress.ts';
import { prepareHistory, type PreparedHistory, type CheckRequest } from '../prepare.ts';
import { judgePreparedHistory, type HistorySupervisor } from '../judged.ts';
import type { Report } from './report.ts';

/** `check` rejects with an error for which `isUsageError` is true if the history cannot be read or interpreted. */
export interface HistoryChecks {
  check(path: string): Promise<Report>;
  close(): Promise<void>;
}

export class LocalChecks implements HistoryChecks {
  readonly #checkRequest: CheckRequest;
  readonly #progress: Progress;

  constructor(checkRequest: CheckRequest, progress: Progress) {
    this.#checkRequest = checkRequest;
    this.#progress = progress;
  }

  /** Calls `onPrepared` once the history is interpreted. */
  async check(
    path: string,
    supervisor?: HistorySupervisor,
    onPrepared?: (preparedHistory: PreparedHistory) => void,
  ): Promise<Report> {
    const first = await prepareHistory(path, this.#checkRequest, false, this.#progress);
    onPrepared?.(first);
    const { preparedHistory, ...result } = await judgePreparedHistory(
      first,
      this.#checkRequest,
      this.#progress,
      supervisor,
    );
    return { history: preparedHistory.history, prepared: pickHistoryMetadata(preparedHistory), ...result };
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

export function pickHistoryMetadata({
  about,
  meaning,
  model,
  initial,
  tieRule,
}: PreparedHistory): Report['prepared'] {
  return { about, meaning, model, initial, tieRule };
}

/** File system errors, such as a missing file, count as usage errors. */
export function isUsageError(error: unknown): error is Error {
  if (error instanceof HistoryFormatError || error instanceof AmbiguousHistoryError) return true;
  return error instanceof Error && 'syscall' in error;
}
