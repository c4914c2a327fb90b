/**
 * Finds the files that a command consumes, and the outputs that can hold the data of each. A complete output must not
 * excuse the loss of an input that it has nothing to do with, as in `gzip a b`.
 */
import type { Contents } from '../../../platform/disk/log/contents.ts';
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import { groupBy } from '../../../platform/disk/log/order.ts';
import type { StateFile } from '../../../platform/disk/log/state.ts';

type NamedFile = readonly [path: string, file: StateFile];

interface Output {
  readonly path: string;
  readonly digest: number;
  readonly firstWrite: number;
  readonly lastWrite: number;
}

/** Either the outputs with its very contents, or those that were still being written after operation `since`. */
type Successors = { readonly copies: readonly Output[] } | { readonly since: number };

const isProcessId = ({ size, pages }: Contents): boolean =>
  /^\s*\d{1,7}\s*$/.test(pages.get(0)?.bytes.toString('latin1', 0, size) ?? '');

export class Inputs {
  readonly #outputs: readonly Output[];
  readonly #successors = new Map<string, Successors>();

  /** `removed` are the files that exist only before the run. */
  constructor(history: DiskHistory, removed: readonly NamedFile[], outputs: readonly NamedFile[]) {
    const { operations, files, log } = history;
    this.#outputs = outputs
      .map(([path, { node, contents }]) => {
        const writes = files[node]!.changes.filter(({ index }) => operations[index]!.kind !== 'attributes');
        return {
          path,
          digest: contents.digest,
          firstWrite: writes[0]!.index,
          lastWrite: writes.at(-1)!.index,
        };
      })
      .sort((a, b) => b.lastWrite - a.lastWrite);
    const copies = new Map(
      groupBy(this.#outputs, ({ digest }) => digest).map((same) => [same[0].digest, same]),
    );
    const removals = new Map(history.nameChanges.map((index) => [operations[index]!.node, index]));
    for (const [path, { node, contents }] of outputs.length === 0 ? [] : removed) {
      const { readAt } = log.nodes[node]!;
      if (readAt === undefined) continue;
      const removedAt = removals.get(node) ?? history.end;
      // If nothing is written between the read and the removal, it may be a stale lock, so any output will do.
      const isConverted = this.#outputs.some(
        ({ firstWrite, lastWrite }) => lastWrite >= readAt && firstWrite < removedAt,
      );
      if (!isConverted && isProcessId(contents)) continue;
      const same = copies.get(contents.digest);
      this.#successors.set(path, same === undefined ? { since: isConverted ? readAt : 0 } : { copies: same });
    }
  }

  get paths(): readonly string[] {
    return [...this.#successors.keys()];
  }

  /** Returns those of the `gone` inputs that have no complete output. */
  withoutOutput(gone: readonly string[], isComplete: (output: string) => boolean): readonly string[] {
    if (gone.length === 0) return [];
    const lastWrite = this.#outputs.find(({ path }) => isComplete(path))?.lastWrite ?? -1;
    return gone.filter((input) => {
      const successors = this.#successors.get(input)!;
      return 'since' in successors
        ? lastWrite < successors.since
        : !successors.copies.some(({ path }) => isComplete(path));
    });
  }
}
