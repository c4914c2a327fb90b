/** The inspector's data for non-interactive output, as JSON or plain lines. */
import type { Counterexample } from '../../page/data.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import type { Filter } from './history/filter.ts';
import type { Counts } from './history/history-source.ts';
import type { CheckFindings } from './judging.ts';
import { Matcher } from './history/matcher.ts';
import { OpTable, ownTextsOf } from './op-lines.ts';
import type { Row } from './history/rows.ts';
import type { Run } from './run.ts';
import { findRuns, readRunState, type RunSummary } from './runs.ts';
import type { FaultWindow } from './windows.ts';
import { forEachRowMatch } from './history/search.ts';
import type { Line } from '../spans.ts';
import { readDumps } from '../../../../tracer/index.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import type { StoredSeed } from '../../../run/stored-seed.ts';
import { replayCommandFor } from '../../../store/follow-up-commands.ts';

export interface RunDescription {
  readonly folder: string | null;
  readonly history: string;
  readonly format: string;
  /** The number of rows in the history, and the counts of client operations by outcome. */
  readonly ops: number;
  readonly counts: Counts;
  /** An error in the history, or the reason that there is no verdict. */
  readonly problem: string | null;
  readonly verdict: RunVerdict | null;
  /** The result of checking a history that had no recorded verdict. */
  readonly judged: CheckFindings | null;
  /** The indexes of the ops that violate a check. */
  readonly violations: readonly number[];
  /** The counterexamples, each with its candidate orders of operations, step by step. */
  readonly counterexamples: readonly Counterexample[];
  readonly faults: readonly FaultWindow[];
  readonly reproduce: readonly string[];
}

export type ListedRun = { readonly folder: string; readonly latest: boolean } & (
  | RunSummary
  | { readonly problem: string }
);

/** Lists the runs under `root`, newest first. */
export function listRuns(root: string): readonly ListedRun[] {
  return findRuns(root).map((place) => {
    const state = readRunState(place);
    return {
      folder: place.path,
      latest: place.isLatest,
      ...('headline' in state ? state.headline : { problem: state.problem }),
    };
  });
}

export async function describeRun(run: Run): Promise<RunDescription> {
  await run.history.load(() => undefined);
  const { folder, history, verdict, problem } = run;
  return {
    folder: folder?.path ?? null,
    history: history.file,
    format: history.format,
    ops: history.length,
    counts: { ...history.counts },
    problem: history.problem ?? problem ?? null,
    verdict: verdict ?? null,
    judged: verdict === undefined ? (run.findings ?? null) : null,
    violations: run.violations,
    counterexamples: await run.counterexamples(),
    faults: run.windows,
    reproduce: run.reproduceCommands,
  };
}

/** Calls `onRow` for each row that matches the filter, until it returns 'stop'. */
export async function matchingRows(
  run: Run,
  filter: Filter,
  onRow: (row: Row, at: number) => 'stop' | undefined,
): Promise<void> {
  await run.history.load(() => undefined);
  await forEachRowMatch(run.history, new Matcher(filter, run.windows), (row, at, isMatch) =>
    isMatch ? onRow(row, at) : undefined,
  );
}

/** Returns a function that formats a row as the inspector shows it. */
export function rowPrinter(run: Run): (row: Row, at: number) => Line {
  const table = new OpTable(run.windows, {
    violations: new Set(run.violations),
    involvedOps: run.involvedOps,
    ownTextOf: ownTextsOf(run),
  });
  const width = Math.max(4, String(run.history.length).length);
  return (row, at) => table.line(row, at, width, false);
}

export function describeSeed(stored: StoredSeed): object {
  const {
    folder,
    madeBy,
    title,
    seed,
    isShrunk,
    status,
    reason,
    virtualMs,
    steps,
    hash,
    outputFile,
    held,
    command,
  } = stored;
  return {
    folder,
    command: madeBy,
    title,
    seed,
    shrunk: isShrunk,
    status,
    reason,
    findings: stored.findings.map((finding) => ({
      signature: signatureOf(finding),
      summary: finding.summary,
      place: finding.place,
    })),
    virtualMs,
    steps,
    hash,
    output: outputFile,
    holds: held,
    stacks: readDumps(folder),
    faultline: command.faultline ?? null,
    reproduce: [replayCommandFor(folder)],
  };
}
