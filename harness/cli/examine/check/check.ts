/** Implements `faultline check`: checks recorded histories offline. */
import { resolve } from 'node:path';
import type { CheckResult, Verdict } from '../../../../checkers/types.ts';
import { createProgress } from '../../../judge/check-progress.ts';
import type { CheckRequest } from '../../../judge/prepare.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { EXIT, worstExit, type ExitCode } from '../../exit-codes.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { exitCodeForVerdict } from '../../verdict-exit.ts';
import { createHistoryChecks } from '../../../judge/check/create.ts';
import { isUsageError } from '../../../judge/check/local.ts';
import type { PartialReport } from '../../../judge/check/protocol.ts';
import { whyVerdictDiffers } from '../../../judge/check/recorded-verdict.ts';
import { getPerKeyResults, reportAsJson, type Report } from '../../../judge/check/report.ts';
import { reportLines } from '../../../views/terminal/check-lines.ts';
import { isSeedFolder } from '../../../store/seed-folders.ts';
import { whyNotReplaceable } from '../../../store/output-files.ts';
import { storeOutput } from '../../../store/writer/files.ts';

export interface CheckCliOptions extends CheckRequest {
  readonly json?: boolean;
  readonly counterexample?: string;
}

/** A preliminary verdict is not printed if the full verdict follows within this many ms. */
const NOTICE_DELAY_MS = 250;

export async function check(paths: readonly string[], options: CheckCliOptions): Promise<ExitCode> {
  const seed = paths.find(isSeedFolder);
  if (seed !== undefined) {
    printError(
      `${seed} is a seed of exec or go-test, which has no history; "faultline inspect" shows its findings`,
    );
    return EXIT.usage;
  }
  const problem = whyNoOutputs(options);
  if (problem !== undefined) {
    printError(problem);
    return EXIT.usage;
  }
  const reports: Report[] = [];
  const progress = createProgress(stderr);
  let notice: NodeJS.Timeout | undefined;
  const onPartial = (history: string, partial: PartialReport): void => {
    const text = earlyVerdict(partial, options);
    clearTimeout(notice);
    if (text === undefined) return;
    notice = setTimeout(() => {
      progress.clear();
      stderr.line(`${printableLine(history)}: ${text}`);
    }, NOTICE_DELAY_MS);
  };
  const needsAllKeys = options.json === true || options.witness !== undefined;
  const checks = createHistoryChecks(paths, { checkRequest: options, needsAllKeys, progress, onPartial });
  let unreadableCount = 0;
  const reportUnreadable = (error: unknown): undefined => {
    progress.clear();
    if (!isUsageError(error)) throw error;
    printError(error.message);
    unreadableCount++;
  };

  try {
    for (const path of paths) {
      const report = await checks.check(path).catch(reportUnreadable);
      clearTimeout(notice);
      if (report === undefined) continue;

      reports.push(report);
      progress.clear();
      if (!options.json) stdout.lines(reportLines(report));
      const difference = report.judged.verdict === 'valid' && (await whyVerdictDiffers(report.history));
      if (difference) stderr.line(`warning: ${printableLine(difference)}`);
    }
  } finally {
    clearTimeout(notice);
    await checks.close();
  }
  if (reports.length === 0) return EXIT.usage;

  if (options.json) stdout.json(paths.length === 1 ? reportAsJson(reports[0]!) : reports.map(reportAsJson));
  else if (paths.length > 1) stdout.line(verdictCountsText(reports, unreadableCount));
  if (options.witness !== undefined) saveKeysWithVerdict(options.witness, reports, 'valid');
  if (options.counterexample !== undefined) saveKeysWithVerdict(options.counterexample, reports, 'invalid');
  if (unreadableCount > 0) return EXIT.usage;
  return worstExit(
    reports.map(({ judged }) =>
      exitCodeForVerdict({ ...judged, checks: judged.checks as readonly CheckResult[] }),
    ),
  );
}

/** Returns the verdict on the requested isolation level, if other levels are still being checked. */
function earlyVerdict({ prepared, judged }: PartialReport, options: CheckRequest): string | undefined {
  const { level, transactionsOn } = prepared?.meaning ?? {};
  const verdict = judged?.checks.find(({ checker }) => checker === 'transactions')?.verdict ?? 'unknown';
  if (level === undefined || transactionsOn !== 'registers' || verdict === 'unknown') return undefined;
  const until = options.isTimeoutDefault ? '' : ' until --timeout';
  return `${level.value} ${verdict === 'valid' ? 'holds' : 'is broken'}; checking the other levels${until}`;
}

function whyNoOutputs({ witness, counterexample }: CheckCliOptions): string | undefined {
  if (
    witness &&
    counterexample &&
    resolve(witness) === resolve(counterexample) &&
    !witness.startsWith('/dev/')
  )
    return '--witness and --counterexample need different files';
  return (
    (witness && whyNotReplaceable(witness, 'list of witnesses')) ||
    (counterexample && whyNotReplaceable(counterexample, 'list of counterexamples'))
  );
}

function saveKeysWithVerdict(file: string, reports: readonly Report[], verdict: Verdict): void {
  const lines = reports.flatMap(({ history, judged }) =>
    getPerKeyResults(judged)
      .filter((key) => key.verdict === verdict)
      .map((key) => `${JSON.stringify({ history, ...key })}\n`),
  );
  storeOutput(file, lines.join(''), 'history');
}

function verdictCountsText(reports: readonly Report[], unreadableCount: number): string {
  const counts = (['valid', 'invalid', 'unknown'] as const).map(
    (verdict) => `${reports.filter(({ judged }) => judged.verdict === verdict).length} ${verdict}`,
  );
  if (unreadableCount > 0) counts.push(`${unreadableCount} not readable`);
  return `${reports.length + unreadableCount} histories: ${counts.join(', ')}`;
}
