/** Implements `faultline inspect`: opens the interactive inspector on a terminal, and otherwise prints text or JSON. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { findHistoryInFolder } from '../../../../history/find.ts';
import { HistoryFormatError } from '../../../../history/reader.ts';
import type { UserOptions } from '../../../judge/interpret/interpretation.ts';
import { NoRunError } from '../../../views/report/run-report.ts';
import { openInspector } from '../../../views/tui/inspect/open.ts';
import type { Pane, PaneHost } from '../../../views/tui/inspect/panes/pane.ts';
import { ComparePane } from '../../../views/tui/inspect/panes/compare-pane.ts';
import { NoRunOrHistoryError, openRun } from '../../../views/tui/inspect/run.ts';
import { RunPane } from '../../../views/tui/inspect/panes/run-pane.ts';
import { findRuns } from '../../../views/tui/inspect/runs.ts';
import { RunsPane } from '../../../views/tui/inspect/panes/runs-pane.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { BadFilterError, buildFilterExpression, type FilterOptions } from './inspect-filter.ts';
import { printComparison, printMessages, printOps, printRun, printRuns } from './inspect-print.ts';
import { formatCheckArguments } from '../../options/interpretation-options.ts';
import { stderr, stdout } from '../../output.ts';
import { readStoredSeed, type StoredSeed } from '../../../run/stored-seed.ts';
import { findSeedFolder, isSeedFolder } from '../../../store/seed-folders.ts';
import { storedSeedLines } from '../../../views/terminal/seed-lines.ts';
import { describeSeed } from '../../../views/tui/inspect/answer.ts';
import { seedPane } from '../../../views/tui/inspect/panes/seed-pane.ts';
import { clusterOptionsOf, printCluster, type ClusterCliOptions } from './inspect-cluster.ts';

export interface InspectCliOptions
  extends FilterOptions, Omit<ClusterCliOptions, 'filter'>, Omit<UserOptions, 'key'> {
  readonly keys?: string;
  readonly out: string;
  readonly ops?: boolean;
  readonly messages?: string;
  readonly diff?: string;
  readonly json?: boolean;
}

export async function inspect(path: string | undefined, options: InspectCliOptions): Promise<ExitCode> {
  try {
    const cluster = clusterOptionsOf(options);
    if (cluster !== undefined) {
      const run = openRun(runPathOrLatest(path, options.out));
      if (!isInteractiveTerminal()) return await printCluster(run, cluster);
      return (await openInspector((host) => new RunPane(run, host, '', cluster)))
        ? EXIT.interrupted
        : EXIT.met;
    }
    const filter = buildFilterExpression(options);
    const isPrinted = options.json === true || options.ops === true || options.messages !== undefined;
    const seed = chosenSeed(path, filter, options);
    if (isPrinted || !isInteractiveTerminal()) {
      if (seed === undefined) await printInspection(path, filter, options);
      else if (options.json === true) stdout.json(describeSeed(seed));
      else stdout.lines(storedSeedLines(seed));
      return EXIT.met;
    }
    const signal = await openInspector((host) =>
      seed ? seedPane(seed) : createInitialPane(path, filter, options, host),
    );
    return signal === undefined ? EXIT.met : EXIT.interrupted;
  } catch (error) {
    if (!isUsageError(error)) throw error;
    // Filter errors span several lines, with a marker under the position.
    stderr.block(`faultline: ${error.message}`);
    return EXIT.usage;
  }
}

/** Opens the inspector on one run and resolves when the user quits. Throws if the run cannot be opened. */
export async function inspectRun(folder: string): Promise<void> {
  await openInspector((host) => new RunPane(openRun(folder), host));
}

/** Returns the seed of `exec` or `go-test` that the command is about, if any. It has no history, so most options are errors. */
function chosenSeed(
  path: string | undefined,
  filter: string,
  options: InspectCliOptions,
): StoredSeed | undefined {
  const { out, ops, messages, diff } = options;
  const ofHistories = [
    ops && '--ops',
    messages && '--messages',
    diff && '--diff',
    filter && 'a filter',
    ...checkArguments(options),
  ].find(Boolean);
  if (path === undefined && !ofHistories) return undefined;
  const folder =
    findSeedFolder(runPathOrLatest(path, out)) ?? (diff === undefined ? undefined : findSeedFolder(diff));
  const seed = folder === undefined ? undefined : readStoredSeed(folder);
  if (seed === undefined || !ofHistories) return seed;
  throw new NoRunOrHistoryError(
    `${ofHistories} applies to a history, and a seed of ${seed.madeBy} has none; "faultline trace" lists its events`,
  );
}

async function printInspection(
  path: string | undefined,
  filter: string,
  { out, ops = false, messages, diff, json = false, ...options }: InspectCliOptions,
): Promise<void> {
  const targetPath = path ?? out;
  const wantsOps = ops || filter !== '';
  if (diff !== undefined) return printComparison(openRun(runPathOrLatest(path, out)), openRun(diff), json);
  if (messages !== undefined) return printMessages(openRun(runPathOrLatest(path, out)), messages, json);
  if (!wantsOps && (path === undefined || isFolderOfRuns(targetPath))) return printRuns(targetPath, json);
  const run = openRun(runPathOrLatest(path, out), checkArguments(options));
  return wantsOps ? printOps(run, filter, json) : printRun(run, json);
}

function createInitialPane(
  path: string | undefined,
  filter: string,
  { out, diff, ...options }: InspectCliOptions,
  host: PaneHost,
): Pane {
  if (diff !== undefined) return new ComparePane(openRun(runPathOrLatest(path, out)), openRun(diff), host);
  const targetPath = filter === '' ? (path ?? out) : runPathOrLatest(path, out);
  // With no argument, show the run list even if it is empty. An explicit path must exist.
  if (!isFolderOfRuns(targetPath) && (path !== undefined || filter !== ''))
    return new RunPane(openRun(targetPath, checkArguments(options)), host, filter);
  return new RunsPane(targetPath, findRuns(targetPath), host, {
    openRun: (run) =>
      host.open(isSeedFolder(run) ? seedPane(readStoredSeed(run)) : new RunPane(openRun(run), host)),
    compare: (one, other) => host.open(new ComparePane(openRun(one), openRun(other), host)),
  });
}

/** Returns the arguments for `check`. In `inspect`, `--key` is a filter, so `check --key` is spelled `--keys`. */
function checkArguments({ keys, ...options }: Omit<InspectCliOptions, 'out'>): readonly string[] {
  const { key: _, ...userOptions } = options;
  return formatCheckArguments({ ...userOptions, ...(keys !== undefined && { key: keys }) });
}

/** Defaults to the latest run. */
function runPathOrLatest(path: string | undefined, resultsFolder: string): string {
  return path ?? join(resultsFolder, 'latest');
}

function isFolderOfRuns(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory() && findHistoryInFolder(path) === undefined;
}

function isInteractiveTerminal(): boolean {
  const { CI, TERM } = process.env;
  return stdout.isTerminal && process.stdin.isTTY && !CI && TERM !== 'dumb';
}

function isUsageError(error: unknown): error is Error {
  return (
    error instanceof NoRunOrHistoryError ||
    error instanceof NoRunError ||
    error instanceof HistoryFormatError ||
    error instanceof BadFilterError ||
    (error instanceof Error && 'syscall' in error)
  );
}
