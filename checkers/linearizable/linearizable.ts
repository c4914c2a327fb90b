/**
 * Checks that every key is linearizable. This module pairs the ops and holds all operations in memory;
 * porcupine-ts decides. `long/` does the same in bounded memory.
 *
 * `details`: `LinearizableDetails`.
 */
import type { CheckedPartition, Model } from 'porcupine-ts';
import { isList } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { withCaveats } from '../caveats.ts';
import { DEFECT, TOO_FEW_OPERATIONS } from '../conclusion.ts';
import { MalformedHistoryError } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { isUserModel } from '../user-model/user-model.ts';
import { keyDetails, buildCheckResult, createUnknownResult, type KeyDetails } from './details.ts';
import { checkByElement } from './elements.ts';
import { holdHistory } from './held-histories.ts';
import { OperationPairing } from './operations.ts';
import { checkInParallel, type ParallelOptions } from './parallel.ts';
import type { RecordedOperations } from './recorded-operations.ts';
import { describeWhatStillHolds } from './still-holds.ts';

export type { CounterexampleDetails, KeyDetails, LinearizableDetails, OperationDetails } from './details.ts';

/** Reading a history of more operations a second time would add noticeably to the check. */
const LONG_HISTORY = 5000;

export interface LinearizableOptions extends Omit<ParallelOptions, 'counterexample' | 'onViolation'> {
  /** Whether to search for a minimal counterexample, which can be slow. Defaults to true. */
  readonly explain?: boolean;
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
    const { explain = true, onDecided, ...options } = this.#options;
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
      keys: checked.partitions.map((partition) => this.#keyDetails(partition, operations)),
      ...(stillHolds !== undefined && { stillHolds }),
      elapsed: checked.elapsed,
    });
    return withCaveats(result, this.#pairing.caveats);
  }

  #keyDetails(partition: CheckedPartition, operations: RecordedOperations): KeyDetails {
    const details = keyDetails(partition, operations, this.#model);
    const { key, counterexample: proof } = details;
    if (proof === undefined || isUserModel(this.#model) || operations.length <= LONG_HISTORY) return details;

    const seen = new Set(
      proof.operations.flatMap(({ value, result }) => [result, isList(value) ? value[0] : value]),
    );
    const object = this.#model.keyOf === undefined ? undefined : key;
    holdHistory(proof, (onOp) => this.#pairing.replay(object, seen, onOp));
    return details;
  }
}
