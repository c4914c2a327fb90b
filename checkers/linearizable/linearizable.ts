/**
 * Checks that every key is linearizable. This module pairs the ops and holds all operations in memory;
 * porcupine-ts decides. `long/` does the same in bounded memory.
 *
 * `details`: `LinearizableDetails`.
 */
import type { CheckedPartition, Model } from 'porcupine-ts';
import type { Op } from '../../history/op.ts';
import { withCaveats } from '../caveats.ts';
import { DEFECT, TOO_FEW_OPERATIONS } from '../conclusion.ts';
import { MalformedHistoryError } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { isUserModel } from '../user-model/user-model.ts';
import { keyDetails, buildCheckResult, createUnknownResult, type LinearizableDetails } from './details.ts';
import { checkByElement } from './elements.ts';
import { holdEvents } from './held-events.ts';
import { OperationPairing } from './operations.ts';
import { checkInParallel, type ParallelOptions } from './parallel.ts';
import { ReasonFinder } from './reasons/finder.ts';
import { describeWhatStillHolds } from './still-holds.ts';

export type { CounterexampleDetails, KeyDetails, LinearizableDetails, OperationDetails } from './details.ts';

/** Reading a history of more operations a second time would add noticeably to the check. */
const LONG_HISTORY = 5000;

export interface LinearizableOptions extends Omit<ParallelOptions, 'counterexample' | 'onViolation'> {
  /** Whether to search for a minimal counterexample, which can be slow. Defaults to true. */
  readonly explain?: boolean;
  /** False for a part of a history, whose other operations may change the reason of a counterexample. */
  readonly isWhole?: boolean;
  /** Gets the verdict before the search for a counterexample, which a limit may cut off. */
  readonly onDecided?: ((result: CheckResult) => void) | undefined;
}

export class LinearizabilityChecker implements Checker {
  readonly #model: Model;
  readonly #options: LinearizableOptions;
  readonly #pairing: OperationPairing;
  #malformedError: MalformedHistoryError | undefined;

  /**
   * `model` is the sequential specification of a single key, with the inputs and outputs that `operations.ts` defines.
   */
  constructor(model: Model, options: LinearizableOptions = {}) {
    this.#model = model;
    this.#options = options;
    this.#pairing = new OperationPairing(model, options.modelOptions?.nullReads);
  }

  push(op: Op): void {
    if (this.#malformedError) return;
    try {
      this.#pairing.push(op);
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#malformedError = error;
    }
  }

  async finish(): Promise<CheckResult> {
    if (this.#malformedError)
      return createUnknownResult(DEFECT, `malformed history: ${this.#malformedError.message}`);
    const operations = this.#pairing.finish();
    if (operations.length === 0) return createUnknownResult(TOO_FEW_OPERATIONS, 'no operation to check');
    const { explain = true, isWhole = true, onDecided, ...options } = this.#options;
    let isPublished = false;
    const onViolation = (partition: CheckedPartition): void => {
      if (isPublished) return;
      isPublished = true;
      const keys = [keyDetails(partition, operations, this.#model)];
      onDecided?.(
        buildCheckResult(this.#model, { operations: operations.length, keys, elapsed: partition.elapsed }),
      );
    };
    const checked = await checkByElement(operations.recording, (recording) =>
      checkInParallel(recording, {
        ...options,
        counterexample: explain,
        // The partitions of a recording by elements have numbers for names.
        onViolation: (found) =>
          onViolation(recording === operations.recording ? found : { ...found, label: '' }),
      }),
    );
    const stillHolds =
      explain && checked.verdict === 'invalid'
        ? describeWhatStillHolds(
            operations,
            new Set(checked.partitions.flatMap(({ blocked }) => blocked ?? [])),
            options.showsOneKey,
          )
        : undefined;
    const result = buildCheckResult(this.#model, {
      invoked: this.#pairing.invoked,
      operations: operations.length,
      keys: checked.partitions.map((partition) => keyDetails(partition, operations, this.#model)),
      ...(stillHolds !== undefined && { stillHolds }),
      elapsed: checked.elapsed,
    });
    if (isWhole && result.verdict === 'invalid')
      this.#addReasons(result.details as unknown as LinearizableDetails);
    return withCaveats(result, this.#pairing.caveats);
  }

  #addReasons(details: LinearizableDetails): void {
    const finder = new ReasonFinder(details);
    const { selection } = finder;
    if (selection === undefined) return;
    this.#pairing.replay(selection, (op) => finder.push(op));
    finder.finish();
    for (const key of details.keys.filter(({ counterexample }) => counterexample))
      key.invoked = key.operations + (this.#pairing.uncompared.get(key.key) ?? 0);
    if (details.operations > LONG_HISTORY && !isUserModel(this.#model)) holdEvents(details, finder.events);
  }
}
