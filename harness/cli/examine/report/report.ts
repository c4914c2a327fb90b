/** Implements `faultline report`: writes a run, a campaign, or a history after checking it, as one HTML file, or a finding as Markdown. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { formatPath } from '../../../../platform/text/paths.ts';
import { isStream } from '../../../../history/read-once.ts';
import { HistoryFormatError } from '../../../../history/reader.ts';
import { campaignFolderAt } from '../../../campaign/folder/find-campaigns.ts';
import { campaignPageHtml, listLinkedRunFolders } from '../../../views/html/campaign/campaign-page.ts';
import { listCampaignFindings } from '../../../views/html/campaign/findings.ts';
import { readCampaign } from '../../../views/html/campaign/stored-campaign.ts';
import { createProgress } from '../../../judge/check-progress.ts';
import type { UserOptions } from '../../../judge/interpret/interpretation.ts';
import { CHECK_MEMORY_BYTES, CHECK_TIMEOUT_MS } from '../../../judge/limits.ts';
import { AmbiguousHistoryError } from '../../../judge/interpret/operations/ambiguous-history-error.ts';
import { reportOfHistory } from '../../../views/report/history-report.ts';
import { REPORT_FILE, linksForSavedPage } from '../../../views/html/links.ts';
import { NoRunError, type ReplayPermission } from '../../../views/report/run-report.ts';
import { isSafeFile } from '../../../store/run-files.ts';
import { EXIT } from '../../exit-codes.ts';
import { formatCheckArguments } from '../../options/interpretation-options.ts';
import { openInBrowser } from './open-in-browser.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { findRecording, locateRecording, type StoredRecording } from '../../../diagnose/recording/locate.ts';
import { stageRecording } from '../../../views/report/recording-report.ts';
import { interruptibly } from '../../interruption.ts';
import { whyNotReplaceable, type OutputKind } from '../../../store/output-files.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { storeFile } from '../../../store/writer/files.ts';

export interface ReportCliOptions extends UserOptions {
  readonly out?: string;
  readonly open?: boolean;
  readonly replay?: boolean;
}

export async function report(
  run: string,
  { out, open = false, replay = false, ...userOptions }: ReportCliOptions,
): Promise<number> {
  if (run !== '-' && !existsSync(run)) {
    printError(
      `no run at ${run}: run a plan first, or name a run's folder, a campaign's folder or a history`,
    );
    return EXIT.usage;
  }
  const typed = formatCheckArguments(userOptions);
  const campaign = run === '-' ? undefined : campaignFolderAt(run);
  if (campaign !== undefined && typed.length > 0) {
    printError(`${typed[0]} applies to a history, and ${run} is a campaign`);
    return EXIT.usage;
  }
  const stored = run === '-' || campaign !== undefined ? undefined : finishedRecordingAt(run);
  if (stored?.kind === 'seed' && typed.length > 0) {
    printError(`${typed[0]} applies to a history, and ${run} is a seed of ${stored.seed.madeBy}`);
    return EXIT.usage;
  }
  if (replay && (stored?.kind !== 'plan' || typed.length > 0)) {
    printError("--replay applies to the folder of a plan's run, without options of a check");
    return EXIT.usage;
  }
  const write = async (permission?: ReplayPermission): Promise<typeof EXIT.met> => {
    const file =
      out !== undefined && /\.(md|markdown)$/i.test(out)
        ? await writeIssue(
            campaign === undefined ? (typed.length === 0 ? stored : undefined) : firstFailureOf(campaign),
            out,
          )
        : campaign !== undefined
          ? await writeCampaignReport(campaign, out)
          : stored !== undefined && typed.length === 0
            ? await writeRunReport(stored, out ?? join(shownFolderOf(stored, run), REPORT_FILE), permission)
            : await writeHistoryReport(run, out, userOptions, typed);
    stdout.line(formatPath(file));
    if (open) await openInBrowser(file);
    return EXIT.met;
  };
  try {
    return await (replay ? interruptibly((signal) => write({ mayExecute: true, signal })) : write());
  } catch (error) {
    const isUsageError =
      error instanceof NoRunError ||
      error instanceof SetupError ||
      error instanceof HistoryFormatError ||
      error instanceof AmbiguousHistoryError;
    if (!isUsageError) throw error;
    printError(error.message);
    return EXIT.usage;
  }
}

/** Returns undefined for a history without a stored verdict, such as that of a killed run or a file beside a run. */
function finishedRecordingAt(path: string): StoredRecording | undefined {
  const stored = findRecording(path);
  if (stored?.kind !== 'plan') return stored;
  const { history, plan, verdict, schedule, metadata } = stored.run;
  const ownNames = [history, plan, verdict, schedule, metadata, REPORT_FILE].map((file) => basename(file));
  const isNamed = statSync(path).isDirectory() || ownNames.includes(basename(path));
  return isNamed && existsSync(verdict) && existsSync(plan) ? stored : undefined;
}

function savePage(file: string, text: string, kind: OutputKind = 'HTML report'): void {
  const problem = whyNotReplaceable(file, kind);
  if (problem !== undefined) throw new SetupError(problem);
  storeFile(file, text, { format: kind === 'HTML report' ? 'markup' : 'text' });
}

function firstFailureOf(campaign: string): StoredRecording {
  const [finding] = listCampaignFindings(readCampaign(campaign));
  const run = finding?.shrunkCase?.run ?? finding?.example;
  if (run === undefined)
    throw new SetupError(`${formatPath(campaign)} has no stored run of a plan that failed`);
  return locateRecording(run.folder.path);
}

async function writeIssue(stored: StoredRecording | undefined, file: string): Promise<string> {
  if (stored?.kind !== 'plan')
    throw new SetupError("a Markdown report needs the folder of a plan's run, without options of a check");
  const { issueText } = await import('../../../views/issue/issue.ts');
  savePage(file, await issueText(stored.run), 'Markdown report');
  return file;
}

/** Keeps a link such as `results/latest` in the path, as the user named it. */
function shownFolderOf(stored: StoredRecording, named: string): string {
  const folder = stored.kind === 'plan' ? stored.run.path : stored.seed.folder;
  return [named, dirname(named)].find((path) => realpathSync(path) === folder) ?? folder;
}

async function writeRunReport(
  stored: StoredRecording,
  outputFile: string,
  replay?: ReplayPermission,
): Promise<string> {
  const real = join(realpathSync(dirname(outputFile)), basename(outputFile));
  const page = await stageRecording(stored, linksForSavedPage(real), replay);
  // The verdict and the proof can be read while a replay lasts, and remain if it is interrupted.
  if (!existsSync(outputFile)) savePage(outputFile, page.start());
  savePage(outputFile, await page.whole());
  return outputFile;
}

/** Without `outputFile`, also writes the pages of the runs to which the campaign's page links. */
async function writeCampaignReport(path: string, outputFile: string | undefined): Promise<string> {
  const campaign = readCampaign(path);
  for (const run of outputFile === undefined ? listLinkedRunFolders(campaign) : [])
    await (async () => writeRunReport(locateRecording(run), join(run, REPORT_FILE)))().catch(
      (error: unknown) => printError(`no page for ${formatPath(run)}: ${(error as Error).message}`),
    );
  const file = outputFile ?? join(path, REPORT_FILE);
  savePage(file, campaignPageHtml(campaign, linksForSavedPage(file)));
  return file;
}

/** A folder may hold several histories, and the page of one does not replace that of another. */
function pageFileOf(history: string, html: string): string {
  const folder = isStream(history) ? '.' : dirname(history);
  const usual = join(folder, REPORT_FILE);
  const titleOf = (page: string): string | undefined => /<title>(.*) · Faultline<\/title>/.exec(page)?.[1];
  const earlier = isSafeFile(folder, usual) ? titleOf(readFileSync(usual, 'utf8')) : undefined;
  return earlier === undefined || earlier === titleOf(html) || isStream(history) ? usual : `${history}.html`;
}

async function writeHistoryReport(
  path: string,
  outputFile: string | undefined,
  userOptions: UserOptions,
  typed: readonly string[],
): Promise<string> {
  const progress = createProgress(stderr);
  const checkRequest = {
    ...userOptions,
    timeout: CHECK_TIMEOUT_MS,
    isTimeoutDefault: true,
    isMemoryDefault: true,
    showsOneKey: true,
    memory: CHECK_MEMORY_BYTES,
  };
  try {
    const { history, html } = await reportOfHistory(path, checkRequest, typed, progress);
    const file = outputFile ?? pageFileOf(history, html);
    savePage(file, html);
    return file;
  } finally {
    progress.clear();
  }
}
