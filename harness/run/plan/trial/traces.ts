/** What a search learns from the run of a program, besides its history. */
import type { FileTraces } from '../../../../nemesis/moments/file-trace.ts';
import type { SendKind } from '../../../../nemesis/moments/sends.ts';

export interface ProgramTraces {
  /** The lines that the nodes have printed. */
  readonly output: Iterable<string>;
  readonly files: FileTraces;
  /** Undefined if no fault has waited for a send. */
  readonly sends: readonly SendKind[] | undefined;
  /** How many power losses have kept only a part of a write. Undefined if the host does not tell, or no node wrote a file. */
  readonly tornWrites?: number | undefined;
}
