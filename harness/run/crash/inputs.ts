/**
 * Finds the files that a command consumes, and the outputs that can hold the data of each. A complete output must not
 * excuse the loss of an input that it has nothing to do with, as in `gzip a b`.
 */
import type { Contents } from '../../../platform/disk/log/contents.ts';
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import { countWhile, groupBy } from '../../../platform/node/collections.ts';
import type { StateFile } from '../../../platform/disk/log/state.ts';

type NamedFile = readonly [path: string, file: StateFile];

interface Output {
  readonly path: string;
  readonly digest: number;
  readonly firstWrite: number;
  readonly lastWrite: number;
  /** The moment from which all of its data is synced. */
  readonly syncedAt: number;
}

/** Either the outputs with its very contents, or those that were still being written after operation `since`. */
type Successors =
  | { readonly copies: readonly Output[] }
  | { readonly since: number; readonly readAt: number; readonly removedAt: number };

const isProcessId = ({ size, pages }: Contents): boolean =>
  /^\s*\d{1,7}\s*$/.test(pages.get(0)?.bytes.toString('latin1', 0, size) ?? '');

/** An input that is removed when some of its possible outputs are safe, and `output` is not. */
export interface DoubtfulInput {
  readonly input: string;
  readonly output: string;
}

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
          syncedAt: writes.at(-1)!.allDurableAt,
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
      this.#successors.set(
        path,
        same === undefined ? { since: isConverted ? readAt : 0, readAt, removedAt } : { copies: same },
      );
    }
  }

  get paths(): readonly string[] {
    return [...this.#successors.keys()];
  }

  /** Only the program knows which output holds an input's data, so the rules can neither fail nor pass these. */
  doubts(losesPower: boolean): readonly DoubtfulInput[] {
    const converted = [...this.#successors].flatMap(([input, successors]) =>
      'since' in successors ? { input, ...successors } : [],
    );
    const reads = converted.map(({ readAt }) => readAt).sort((a, b) => a - b);
    return converted.flatMap(({ input, since, removedAt }) => {
      const nextRead = reads[countWhile(reads, (readAt) => readAt <= removedAt)] ?? Infinity;
      const candidates = this.#outputs.filter(
        ({ firstWrite, lastWrite }) => lastWrite >= since && firstWrite < nextRead,
      );
      const unsafe = candidates.filter(
        ({ lastWrite, syncedAt }) => lastWrite > removedAt || (losesPower && syncedAt > removedAt),
      );
      return unsafe[0] === undefined || unsafe.length === candidates.length
        ? []
        : { input, output: unsafe[0].path };
    });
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
