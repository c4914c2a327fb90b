/**
 * Judges a state without a check, by comparing it with the files before and after a run without a fault.
 *
 * A file is *replaced* if it is truncated to nothing, removed, or the source or target of a rename.
 *  - Lost file: a replaced file exists before and after. Now no file has any of its complete versions.
 *  - Lost input: a file that the command reads and removes is gone, no file has its contents, and its output is not complete.
 *  - Silent failure: after a disk error, the command ends as usual, but an output is cut short.
 *
 * After a disk error the command goes its own way, and times or hashes in its files may differ. Any contents then count
 * as complete unless they are cut short. Files that are edited in place are not judged: only their program can tell.
 */
import { isProperPrefix, type Contents } from '../../../platform/disk/log/contents.ts';
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import type { NodeId } from '../../../platform/disk/log/operations.ts';
import { fileAt, type DiskState, type StateFile } from '../../../platform/disk/log/state.ts';
import { Inputs, type DoubtfulInput } from './inputs.ts';

export interface Breach {
  readonly rule: 'lost file' | 'lost input' | 'silent failure';
  readonly path: string;
  /** Undefined if the file is missing. */
  readonly found: Contents | undefined;
  readonly expected: Contents;
  /** Whether the command truncates the old file itself, which is worse than any way of replacing it. */
  readonly isEmptied: boolean;
}

/** `silent`: the command has exited with 0 and its usual standard error. */
export type ErrorOutcome = 'none' | 'reported' | 'silent';

interface NormalRun {
  readonly history: DiskHistory;
  readonly initial: DiskState;
  readonly final: DiskState;
}

const regularFiles = (state: DiskState): DiskState =>
  new Map([...state].filter(([, { kind }]) => kind === 'file'));

function changesOldBytes({ files, operations }: DiskHistory, node: NodeId): boolean {
  const { initial, changes } = files[node]!;
  return changes.some(({ index, sizeAfter }) => {
    const operation = operations[index]!;
    const start =
      operation.kind === 'write'
        ? operation.offset
        : operation.kind === 'hole'
          ? operation.range.from
          : sizeAfter;
    return start < initial.size;
  });
}

export class Rules {
  /** The files that the rules cannot judge. */
  readonly editedInPlace: readonly string[];
  /** Those of them in which old bytes change, so that a crash can destroy data. The others only grow, as a log does. */
  readonly overwritten: readonly string[];
  /** Whether a new file is made from one that stays, such as a copy. The source then makes up for its loss. */
  readonly keepsSource: boolean;
  /** Whether the command renames files, and leaves the contents of all as they are. */
  readonly onlyMoves: boolean;
  readonly #before: DiskState;
  readonly #after: DiskState;
  /** For each replaced path, the contents that it had before or after a replacement. */
  readonly #versions = new Map<string, Contents[]>();
  readonly #emptied = new Set<NodeId>();
  /** The paths at which a file was edited after it had been renamed there, and its size before that. */
  readonly #editedLater = new Map<string, number>();
  readonly #rewritten: readonly string[];
  readonly #inputs: Inputs;
  readonly #outputs: readonly string[];

  constructor({ history, initial, final }: NormalRun) {
    this.#before = regularFiles(initial);
    this.#after = regularFiles(final);
    this.#findVersions(history);
    const isReplaced = (path: string): boolean =>
      this.#versions.has(path) || this.#before.get(path)?.node !== this.#after.get(path)?.node;
    const old = [...this.#before].filter(([, { contents }]) => contents.size > 0);
    const isWritten = ({ node }: StateFile): boolean =>
      history.files[node]!.changes.some(({ index }) => history.operations[index]!.kind !== 'attributes');
    this.#rewritten = old.map(([path]) => path).filter((path) => this.#after.has(path) && isReplaced(path));
    const outputs = [...this.#after].filter(
      ([path, file]) => isReplaced(path) && file.contents.size > 0 && isWritten(file),
    );
    this.#outputs = outputs.map(([path]) => path);
    this.#inputs = new Inputs(
      history,
      old.filter(([path]) => !final.has(path)),
      outputs,
    );
    const oldDigests = new Set(old.map(([, { contents }]) => contents.digest));
    this.keepsSource = outputs.some(
      ([, { node, contents }]) =>
        history.log.nodes[node]!.isNamedAfterSource === true || oldDigests.has(contents.digest),
    );
    const edited = [...this.#after].filter(
      ([path, file]) => (isWritten(file) && !isReplaced(path)) || this.#editedLater.has(path),
    );
    this.editedInPlace = edited.map(([path]) => path);
    this.overwritten = edited.filter(([, { node }]) => changesOldBytes(history, node)).map(([path]) => path);
    const remaining = new Set([...final.values()].map(({ node }) => node));
    this.onlyMoves =
      outputs.length + edited.length === 0 &&
      old.some(([path]) => !final.has(path)) &&
      old.every(([, { node }]) => remaining.has(node));
  }

  /** Whether the command replaces or consumes a file, so that a crash can break a rule. */
  get guardsOldData(): boolean {
    return this.#rewritten.length + this.#inputs.paths.length > 0;
  }

  doubtfulInputs(losesPower: boolean): readonly DoubtfulInput[] {
    return this.#inputs.doubts(losesPower);
  }

  get outputs(): readonly string[] {
    return this.#outputs;
  }

  /** `initial` and `state` are those of the run with the fault, whose log may know other files. */
  breaches(initial: DiskState, state: DiskState, error: ErrorOutcome): readonly Breach[] {
    const untouched = [...this.#before].filter(([path]) => !initial.has(path));
    const files = new Map([...untouched, ...regularFiles(state)]);
    const digests = new Set(
      [...files.values()].filter(({ contents }) => contents.size > 0).map(({ contents }) => contents.digest),
    );
    const nodes = new Set([...state.values()].map(({ node }) => node));
    const expectedAt = (path: string): Contents =>
      (this.#after.get(path) ?? this.#before.get(path))!.contents;
    const isCutShort = (path: string): boolean =>
      files.has(path) && isProperPrefix(files.get(path)!.contents, expectedAt(path));
    const isUnchanged = (path: string): boolean =>
      files.get(path)?.contents.digest === this.#before.get(path)?.contents.digest;
    // A file that waits to be replaced itself is no backup of another, even if the two happen to be equal.
    const waiting = new Set(this.#rewritten.filter(isUnchanged));
    const backups = new Set(
      [...files].filter(([path]) => !waiting.has(path)).map(([, { contents }]) => contents.digest),
    );
    const keepsOld = (path: string): boolean => {
      const { node, contents } = this.#before.get(path)!;
      const copies = this.#after.has(path) ? backups : digests;
      return (
        waiting.has(path) ||
        copies.has(contents.digest) ||
        (!this.#emptied.has(node) && nodes.has(initial.get(path)?.node ?? -1))
      );
    };
    const isComplete = (path: string): boolean => {
      const found = files.get(path)?.contents;
      const old = this.#before.get(path)?.contents;
      const versions = (this.#versions.get(path) ?? []).filter(({ digest }) => digest !== old?.digest);
      if ([expectedAt(path), ...versions].some(({ digest }) => digests.has(digest))) return true;
      if (found === undefined || found.digest === old?.digest) return false;
      if (found.digest === expectedAt(path).digest || found.size >= (this.#editedLater.get(path) ?? Infinity))
        return true;
      return error !== 'none' && !isCutShort(path);
    };
    // An output may be named after the time or its own hash.
    const hasRenamedOutput = (): boolean =>
      [...files].some(
        ([path, { contents }]) =>
          !initial.has(path) &&
          !this.#before.has(path) &&
          !this.#after.has(path) &&
          !this.#outputs.some((output) => isProperPrefix(contents, expectedAt(output))),
      );
    const goneInputs = this.#inputs.paths.filter((path) => !files.has(path) && !keepsOld(path));
    const withoutOutput = this.#inputs.withoutOutput(goneInputs, isComplete);
    const lostInputs =
      withoutOutput.length > 0 && error !== 'none' && hasRenamedOutput() ? [] : withoutOutput;
    const cutOutputs =
      error === 'silent'
        ? this.#outputs.filter(
            (path) =>
              isCutShort(path) &&
              files.get(path)!.contents.digest !== this.#before.get(path)?.contents.digest,
          )
        : [];
    const lostFiles = this.#rewritten.filter(
      (path) => !keepsOld(path) && !isComplete(path) && !cutOutputs.includes(path),
    );
    const breachOf = (rule: Breach['rule']) => (path: string) => ({
      rule,
      path,
      found: files.get(path)?.contents,
      expected: expectedAt(path),
      isEmptied: this.#emptied.has(this.#before.get(path)?.node ?? -1),
    });
    return [
      ...lostFiles.map(breachOf('lost file')),
      ...lostInputs.map(breachOf('lost input')),
      ...cutOutputs.map(breachOf('silent failure')),
    ];
  }

  /** A command that saves a file three times has four complete versions of it. */
  #findVersions(history: DiskHistory): void {
    const add = (path: string, node: NodeId | undefined, moment: number): void => {
      if (node === undefined || !(this.#before.has(path) || this.#after.has(path))) return;
      this.#versions.getOrInsert(path, []).push(fileAt(history, node, { moment }).contents);
    };
    for (const [index, operation] of history.operations.entries()) {
      const empties = operation.kind === 'resize' && operation.size === 0;
      if (empties) this.#emptied.add(operation.node);
      if (empties || operation.kind === 'unlink' || operation.kind === 'rename')
        add(operation.path, operation.node, index);
      if (operation.kind !== 'rename') continue;
      const { node, replaced, toPath = '' } = operation;
      add(toPath, node, index);
      add(toPath, replaced, index);
      const edits = history.files[node]!.changes.filter((change) => change.index > index);
      const size = edits[0]?.sizeBefore ?? 0;
      if (
        size > 0 &&
        edits.some(({ versions }) => versions.length > 0) &&
        edits.every(({ sizeAfter }) => sizeAfter > 0)
      )
        this.#editedLater.set(toPath, Math.min(size, this.#editedLater.get(toPath) ?? size));
    }
  }
}
