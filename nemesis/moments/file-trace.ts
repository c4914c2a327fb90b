/** A compact record of the file operations of one node. Does no I/O, so that every host can use it. */
import type { NodeId } from '../../systems/contract.ts';
import { maskNumbers } from './file-pattern.ts';
import { operationText, type FileOperation } from './moment.ts';

/** Longest recorded sequence. Later operations are only counted. */
const MAX_SEQUENCE_LENGTH = 50_000;
/** Most kinds that are recorded, for programs that generate random file names. */
const MAX_KINDS = 1000;

/** A group of file operations that differ only in the numbers in their file names. */
export interface OperationKind extends FileOperation {
  readonly count: number;
}

export interface FileTrace {
  /** In order of first occurrence, with numbers masked. */
  readonly kinds: readonly OperationKind[];
  /** For each operation, in order, its index in `kinds`. */
  readonly sequence: readonly number[];
  /** For each operation, ms since the trace began. */
  readonly times: readonly number[];
}

export type FileTraces = { readonly [node: NodeId]: FileTrace };

export class FileTracer {
  readonly #kinds = new Map<
    string,
    { readonly index: number; readonly kind: FileOperation; count: number }
  >();
  readonly #sequence: number[] = [];
  readonly #times: number[] = [];

  /** Call when the node requests an operation. */
  add({ operation, file, to }: FileOperation, ms: number): void {
    const kind = { operation, file: maskNumbers(file), ...(to !== undefined && { to: maskNumbers(to) }) };
    const text = operationText(kind);
    let existing = this.#kinds.get(text);
    if (existing === undefined) {
      if (this.#kinds.size === MAX_KINDS) return;
      existing = { index: this.#kinds.size, kind, count: 0 };
      this.#kinds.set(text, existing);
    }
    existing.count++;
    if (this.#sequence.length === MAX_SEQUENCE_LENGTH) return;
    this.#sequence.push(existing.index);
    this.#times.push(Math.round(ms));
  }

  get trace(): FileTrace {
    return {
      kinds: Array.from(this.#kinds.values(), ({ kind, count }) => ({ ...kind, count })),
      sequence: [...this.#sequence],
      times: [...this.#times],
    };
  }
}

/**
 * Merges the operation kinds of all nodes. Each count is the maximum over the nodes, which is the highest `nth` that a
 * moment can match.
 */
export function mergeOperationKinds(traces: FileTraces): readonly OperationKind[] {
  const merged = new Map<string, OperationKind>();
  for (const kind of Object.values(traces).flatMap(({ kinds }) => kinds)) {
    const text = operationText(kind);
    if (kind.count > (merged.get(text)?.count ?? 0)) merged.set(text, kind);
  }
  return [...merged.values()];
}
