/** The patterns of failure that depend on the order of operations, which their table does not keep. */
import { isList } from '../../history/json.ts';
import { CAS_MISMATCH_ERROR, isClientOp, type Op, type ProcessId } from '../../history/op.ts';
import type { OwnCaveat } from '../caveats.ts';
import { formatLogLine } from './crashes/log-lines.ts';
import { ErrorCounts } from './function-outcomes.ts';
import { hasData, isWriteOp } from './reads.ts';

/** Fewer failures in a row can be chance. */
const MIN_FAILURES = 10;
const MIN_DUPLICATES = 5;

/** Notices a system that rejects every repetition of a request, so that its handling of duplicates was not tested. */
export class FailedDuplicates {
  readonly #errors = new ErrorCounts();
  #hasAccepted = false;

  push({ attempts }: Op): void {
    if (!Array.isArray(attempts) || attempts.at(-2)?.type !== 'ok') return;
    const { type, error } = attempts.at(-1)!;
    if (type === 'ok') this.#hasAccepted = true;
    else this.#errors.add(error);
  }

  get caveats(): readonly OwnCaveat[] {
    const { total } = this.#errors;
    if (total < MIN_DUPLICATES || this.#hasAccepted) return [];
    const remedy =
      'list that answer under `ok` if it confirms the first write, or remove `workload.duplicates`';
    const reason = `none of ${total} repetitions of a successful write was acknowledged: ${formatLogLine(this.#errors.mostCommon()!.error)}`;
    return [{ stance: 'unchecked', cause: 'not-exercised', part: 'duplicates', reason, remedy }];
  }
}

/** Notices a history in which every write failed, so that its reads had nothing to get wrong. */
export class FailedWrites {
  readonly #errors = new ErrorCounts();
  readonly #writers = new Set<ProcessId>();
  #hasWritten = false;
  #mayHaveWritten = false;

  /** Takes only client ops. */
  push(op: Op): void {
    if (this.#hasWritten) return;
    if (op.type === 'invoke') return void (isWriteOp(op) && this.#writers.add(op.process));

    if (!this.#writers.delete(op.process)) {
      // A read may show that a write with an unknown outcome took effect.
      const results =
        op.f === 'txn' && isList(op.value)
          ? op.value.map((step) => (isList(step) ? step[2] : null))
          : [op.value];
      this.#hasWritten = this.#mayHaveWritten && op.type === 'ok' && results.some(hasData);
    } else if (op.type === 'ok') this.#hasWritten = true;
    else if (op.error !== CAS_MISMATCH_ERROR) {
      this.#errors.add(op.error);
      this.#mayHaveWritten ||= op.type === 'info';
    }
  }

  get hasWritten(): boolean {
    return this.#hasWritten;
  }

  get problems(): readonly string[] {
    const { total } = this.#errors;
    return this.#hasWritten || total < MIN_FAILURES
      ? []
      : [`none of ${total} writes succeeded; most common error: ${this.#errors.mostCommon()!.error}`];
  }
}

/** Notices a history that ends while a node still fails. A run has its final operations to show that instead. */
export class TrailingFailures {
  /** The failures since each node's last success. Operations without a node count as those of one node. */
  readonly #failures = new Map<string | undefined, { count: number; error?: string | undefined }>();

  push(op: Op): void {
    const { type, node, error } = op;
    if (type === 'invoke' || !isClientOp(op) || error === CAS_MISMATCH_ERROR) return;

    const failures = this.#failures.get(node);
    if (failures === undefined) return void (type === 'ok' && this.#failures.set(node, { count: 0 }));
    failures.count = type === 'ok' ? 0 : failures.count + 1;
    failures.error = error;
  }

  get caveats(): readonly OwnCaveat[] {
    return [...this.#failures]
      .filter(([, { count }]) => count >= MIN_FAILURES)
      .map(([node, { count, error }]) => ({
        stance: 'scope',
        cause: 'tolerated',
        reason: `the last ${count} operations${node === undefined ? '' : ` on ${node}`} did not succeed, so the history does not show a recovery${error === undefined ? '' : `: ${formatLogLine(error)}`}`,
      }));
  }
}
