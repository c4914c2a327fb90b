/** A run folder or history file opened for inspection. Counterexamples and logs are loaded on demand. */
import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { proofsOf } from '../../../../checkers/proofs.ts';
import { formatPath } from '../../../../platform/text/paths.ts';
import { logEpochOf } from '../../../store/log-epoch.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { resolveHistoryPath } from '../../../../history/find.ts';
import { NoHistoryError } from '../../../../history/malformed.ts';
import { isClientOp } from '../../../../history/op.ts';
import { canParseLinesSeparately } from '../../../../history/reader.ts';
import { counterexampleOf, modelOf } from '../../report/counterexample.ts';
import { failedChecksOf, provenChecksOf, provingOperations } from '../../../judge/explain/evidence.ts';
import { checksToShow } from '../../../judge/findings/shown.ts';
import { readLogsInInterval } from '../../../store/read-node-logs.ts';
import type { Counterexample, LogLine } from '../../page/data.ts';
import { readVerdict } from '../../../store/read-verdict.ts';
import { findRunFolder, type RunFolder } from '../../../store/run-folder.ts';
import { followUpCommands } from '../../../store/follow-up-commands.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { Model } from 'porcupine-ts';
import type { HistorySource } from './history/history-source.ts';
import { judgeHistory, type CheckFindings } from './judging.ts';
import { LineHistory } from './history/line-history.ts';
import { LoadedHistory } from './history/loaded-history.ts';
import type { FaultWindow } from './windows.ts';
import { experimentOfChecks, ownTextOf } from '../../../plan/experiment-kind.ts';

/** Thrown if a path is neither a run nor a history. */
export class NoRunOrHistoryError extends Error {
  override readonly name = 'NothingThereError';
}

export class Run {
  /** The path of the folder or file, relative to the working directory. */
  readonly name: string;
  readonly folder: RunFolder | undefined;
  readonly history: HistorySource;
  /** The recorded verdict. If it is undefined, `problem` gives the reason. */
  readonly verdict: RunVerdict | undefined;
  #problem: string | undefined;
  /** The failing ops as the proofs name them, by their invocations or completions. */
  #failing: readonly number[] = [];
  #violations: readonly number[] | undefined;
  /** The indexes of all ops in the proofs. */
  involvedOps: ReadonlySet<number> = new Set();
  #findings: CheckFindings | undefined;
  #model: Promise<Model | undefined> | undefined;
  #counterexamples: Promise<readonly Counterexample[]> | undefined;
  /** Extra arguments for `check`, such as `--model`. */
  readonly #checkArguments: readonly string[];
  readonly #closeController = new AbortController();

  constructor(
    path: string,
    folder: RunFolder | undefined,
    history: HistorySource,
    checkArguments: readonly string[] = [],
  ) {
    this.name = formatPath(folder?.path ?? path);
    this.folder = folder;
    this.history = history;
    this.#checkArguments = checkArguments;
    if (folder === undefined) {
      this.#problem = 'not judged';
      return;
    }
    const read = readVerdict(folder.verdict);
    if (!('verdict' in read)) {
      this.#problem = read.isMissing ? 'not finished: there is no verdict.json' : read.problem;
      return;
    }
    this.verdict = read.verdict;
    this.#recordFindings(read.verdict, read.verdict.seen?.index);
  }

  /** The invocations of the failing operations. The first is the one that is explained. */
  get violations(): readonly number[] {
    if (!this.history.isComplete) return this.#failing;
    return (this.#violations ??= [
      ...new Set(this.#failing.map((index) => invocationOf(this.history, index))),
    ]);
  }

  /** Whether it has the trials of a list of requests. Without a verdict, the first ops tell. */
  get isList(): boolean {
    if (this.findings !== undefined) return experimentOfChecks(this.findings.checks).name === 'list';
    return this.history.rows(0, ROWS_PER_READ).some((row) => 'op' in row && ownTextOf(row.op) !== undefined);
  }

  /** Whether a counterexample shows that no order allows this operation. */
  isBlocked(index: number): boolean {
    return provingOperations(this.findings?.checks ?? []).some(({ blocked }) => blocked === index);
  }

  /** The reason that there is no verdict, or undefined if there is one. */
  get problem(): string | undefined {
    return this.findings === undefined ? this.#problem : undefined;
  }

  /** The recorded verdict, or else the result of `judge`. */
  get findings(): CheckFindings | undefined {
    return this.verdict ?? this.#findings;
  }

  /** Checks the history. Resolves to an error message, or to undefined on success. */
  async judge(): Promise<string | undefined> {
    const judgement = await judgeHistory(
      this.folder?.path ?? this.history.file,
      this.#checkArguments,
      this.#closeController.signal,
    );
    if ('problem' in judgement) {
      this.#problem = `not checked: ${judgement.problem}`;
      return judgement.problem;
    }
    this.#findings = judgement.findings;
    this.#model = Promise.resolve(judgement.model);
    this.#counterexamples = undefined;
    this.#recordFindings(judgement.findings, undefined);
    return undefined;
  }

  close(): void {
    this.#closeController.abort();
    this.history.close();
  }

  get windows(): readonly FaultWindow[] {
    return this.history.faults.windows();
  }

  /** Returns one counterexample for each failing key that has one. */
  counterexamples(): Promise<readonly Counterexample[]> {
    return (this.#counterexamples ??= this.#buildCounterexamples());
  }

  /** Commands that reproduce the run, most faithful first. Never empty. */
  get reproduceCommands(): readonly string[] {
    const { folder, verdict } = this;
    const name = shellWord(this.name);
    const commands =
      verdict?.reproduce ??
      (folder === undefined ? [] : followUpCommands(folder, [`faultline replay ${name}`]));
    return commands.length > 0
      ? commands
      : [['faultline check', name, ...this.#checkArguments.map(shellWord)].join(' ')];
  }

  /** Returns each node's log lines between `from` and `until`, in ns. */
  logs(from: number, until: number): { readonly [node: string]: readonly LogLine[] } {
    if (this.folder === undefined) return {};
    const epoch = this.verdict === undefined ? NaN : logEpochOf(this.folder.path, this.verdict);
    return Number.isNaN(epoch) ? {} : readLogsInInterval(this.folder.nodes, from / 1e6, until / 1e6, epoch);
  }

  #recordFindings(findings: CheckFindings, seen: number | undefined): void {
    const { checks } = findings;
    // The finding that is explained comes first, also if a known one precedes it.
    const shown = provenChecksOf(checksToShow(findings) as RunVerdict['checks']);
    const proofs = [...shown.slice(0, 1), ...failedChecksOf(checks)].flatMap(proofsOf);
    const failing = [...new Set(proofs.flatMap((proof) => proof.failing))];
    this.#failing = failing.length > 0 || seen === undefined ? failing : [seen];
    this.#violations = undefined;

    const completions = provingOperations(checks).flatMap(({ operations }) =>
      operations.flatMap(({ complete }) => complete ?? []),
    );
    this.involvedOps = new Set([...proofs.flatMap(({ involved }) => involved), ...completions]);
  }

  async #buildCounterexamples(): Promise<readonly Counterexample[]> {
    const { folder, findings } = this;
    if (findings === undefined) return [];
    this.#model ??= folder === undefined ? Promise.resolve(undefined) : modelOf(folder);
    const model = await this.#model;
    const { checks, explanation } = findings;
    return provingOperations(checks).flatMap(
      (_, nth) => counterexampleOf(checks, model, explanation, nth) ?? [],
    );
  }
}

const ROWS_PER_READ = 256;

/** Returns `index` itself unless it is the completion of a client's operation. */
function invocationOf(history: HistorySource, index: number): number {
  const at = history.rowOf(index);
  const [row] = at === undefined ? [] : history.rows(at, 1);
  if (row === undefined || !('op' in row) || row.op.type === 'invoke' || !isClientOp(row.op)) return index;

  for (let end = at!; end > 0; end -= ROWS_PER_READ) {
    const earlier = history
      .rows(Math.max(0, end - ROWS_PER_READ), Math.min(end, ROWS_PER_READ))
      .flatMap((one) => ('op' in one ? [one.op] : []))
      .findLast(({ process }) => process === row.op.process);
    if (earlier !== undefined) return earlier.type === 'invoke' ? earlier.index : index;
  }
  return index;
}

/** Passing one of these files opens the run folder that contains it. */
const RUN_FILES = [
  'history.jsonl',
  'history.jsonl.gz',
  'verdict.json',
  'plan.yaml',
  'schedule.json',
  'report.html',
];

/**
 * Opens a run folder or history. If `checkArguments` has arguments for `check`, the recorded verdict is ignored. Throws
 * `NoRunOrHistoryError` or a file system error.
 */
export function openRun(path: string, checkArguments: readonly string[] = []): Run {
  if (path !== '-' && !existsSync(path))
    throw new NoRunOrHistoryError(`no run at ${path}: run a plan first, or name a run's folder or a history`);
  const isFolder = path !== '-' && statSync(path).isDirectory();
  const folder = isFolder || RUN_FILES.includes(basename(path)) ? findRunFolder(path) : undefined;
  if (folder !== undefined)
    return new Run(
      path,
      checkArguments.length > 0 ? undefined : folder,
      openHistorySource(folder.history),
      checkArguments,
    );
  try {
    return new Run(path, undefined, openHistorySource(resolveHistoryPath(path)), checkArguments);
  } catch (error) {
    if (!(error instanceof NoHistoryError)) throw error;
    throw new NoRunOrHistoryError(
      `${path} is not a run: expected a folder with history.jsonl, or a history file`,
    );
  }
}

function openHistorySource(file: string): HistorySource {
  return canParseLinesSeparately(file) ? new LineHistory(file) : new LoadedHistory(file, statSync(file).size);
}
