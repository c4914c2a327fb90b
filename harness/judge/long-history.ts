/** Decides when a history is checked in segments, and gives the check its time limit and further passes. */
import { statSync } from 'node:fs';
import type { Model } from 'porcupine-ts';
import type { CheckerName } from '../../checkers/catalogue.ts';
import type { LongHistoryOptions } from '../../checkers/linearizable/long/long-linearizable.ts';
import { SEGMENTED_MODELS } from '../../checkers/linearizable/long/supported.ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import { LONG_HISTORY_BYTES } from '../../history/long.ts';
import type { Op } from '../../history/op.ts';
import { readTranslatedOps, type TranslatedReadOptions } from './interpret/operations/read-translated.ts';

/** Whether `linearizable` is among the checks and can work in segments with this model. */
export function canSegment(checks: readonly CheckerName[], model: Model | undefined): boolean {
  if (model === undefined || isUserModel(model)) return false;
  return checks.includes('linearizable') && SEGMENTED_MODELS.includes((model as Model).name);
}

/**
 * Estimates from the file size whether a history is long. A compressed file or a pipe can still turn out to be long
 * while it is read.
 */
export function isLikelyLongHistory(file: string): boolean {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  return size * (/\.(?:gz|zst)$/.test(file) ? 4 : 1) > LONG_HISTORY_BYTES;
}

/** Reads a long history in one or more passes, which share one time limit. */
export class LongHistory implements LongHistoryOptions {
  readonly #file: string;
  readonly #readOptions: TranslatedReadOptions;
  readonly #timeout: number;
  readonly #shouldScaleTimeout: boolean;
  readonly #startTime: number;
  /** Bytes read so far, in all passes. */
  #bytesRead = 0;

  /** If `grows` is set, `timeout` is granted anew for every `LONG_HISTORY_BYTES` that are read. */
  constructor(
    file: string,
    readOptions: TranslatedReadOptions,
    timeout: number,
    grows: boolean,
    deadline?: number,
  ) {
    this.#file = file;
    this.#readOptions = readOptions;
    this.#timeout = timeout;
    this.#shouldScaleTimeout = grows;
    this.#startTime = deadline === undefined ? performance.now() : deadline - timeout;
  }

  readonly timeLimit = (): number =>
    this.#timeout *
    (this.#shouldScaleTimeout ? Math.max(1, Math.ceil(this.#bytesRead / LONG_HISTORY_BYTES)) : 1);

  readonly timeLeft = (): number => Math.max(0, this.timeLimit() - (performance.now() - this.#startTime));

  get isTimedOut(): boolean {
    return this.timeLeft() === 0;
  }

  readonly rereadHistory = (
    push: (op: Op) => void,
    isDone: () => boolean,
    listeners: Pick<TranslatedReadOptions, 'onTorn' | 'onChange' | 'onFacts'> = {},
  ): ReturnType<typeof readTranslatedOps> => {
    const before = this.#bytesRead;
    return readTranslatedOps(this.#file, push, {
      ...this.#readOptions,
      ...listeners,
      onProgress: (bytes) => {
        this.#bytesRead = before + bytes;
        return this.#readOptions.onProgress?.(bytes) ?? (isDone() ? 'stop' : undefined);
      },
    });
  };
}
