/**
 * The life cycle of every campaign: open the folder and the executor, search, examine the failures, publish, and close.
 *
 * The report is saved and announced before the examination, which can take minutes, and saved again after it. The folder
 * keeps its journal until the results are published, so a campaign that is killed at any earlier stage can be resumed.
 */
import { formatPath } from '../../platform/text/paths.ts';
import type { Executor } from './executor.ts';
import type { CampaignFolder, FinishedCampaign } from './folder/campaign-folder.ts';
import { saveCorpus, type SavedCorpus } from './folder/corpus-file.ts';
import type { Journal } from './folder/journal.ts';
import type { CampaignReport } from './report/report.ts';
import { TICK_MS, whileWaiting, type WaitListener } from './waiting.ts';
import { hasUnstored, unlessDiskFull } from '../store/storage-error.ts';

/** What a progress line says once `--for` has run out, before what is still awaited. */
export const TIME_IS_UP = '--for is over';

export interface CampaignStorage {
  readonly folder: CampaignFolder;
  readonly journal: Journal;
}

export interface SearchContext<Runner extends Executor> {
  readonly executor: Runner;
  /** Aborts if the user interrupts the campaign or the executor fails. */
  readonly signal: AbortSignal;
  /** Includes the time before `--resume`, because the cases from that time are counted too. */
  elapsedMs(): number;
  /** Shows progress and enforces the time limit on a queue until `cases` settles. Rejects if the executor has failed. */
  watch<Results>(cases: Promise<Results>, watcher: Watcher): Promise<Results>;
  /** Shows `activity` until `work` settles. For everything slow outside `watch`. */
  wait<Result>(activity: string, work: Promise<Result>): Promise<Result>;
  isTimeUp(): boolean;
}

interface Watcher {
  showProgress(): void;
  /** Returns whether the current cases must run even if the time is up. */
  hasRequiredCases(): boolean;
}

export interface SearchResult {
  readonly report: CampaignReport;
  readonly corpus: SavedCorpus;
}

/** What the examination of failures has found. Its report replaces that of the search. */
export interface Examination {
  readonly report: CampaignReport;
}

export interface CampaignStages<Runner extends Executor, Examined extends Examination, Published> {
  /** Undefined for the run of a single seed, which stores no campaign. */
  readonly storage: CampaignStorage | undefined;
  readonly signal: AbortSignal;
  readonly listener: WaitListener;
  /** The time limit of the search, in ms. */
  readonly duration: number | undefined;
  /** Unless set, the workers of a queue are released before the examination. */
  readonly examinesOnExecutor?: boolean;
  openExecutor(): Runner | Promise<Runner>;
  search(context: SearchContext<Runner>): Promise<SearchResult>;
  onReport(campaign: FinishedCampaign): void;
  examine(report: CampaignReport, context: SearchContext<Runner>): Promise<Examined>;
  publish(campaign: FinishedCampaign & Examined): Published;
}

/** An error after which `--resume` continues the campaign has the property `isResumable`. */
export async function runLifeCycle<Runner extends Executor, Examined extends Examination, Published>(
  stages: CampaignStages<Runner, Examined, Published>,
): Promise<Published> {
  const { storage, signal, listener } = stages;
  const startedAt = new Date();
  let executor: Runner | undefined;
  let closing: Promise<void> | undefined;
  const closeExecutor = (isOver: boolean) =>
    (closing ??= executor && whileWaiting('stopping the workers', listener, executor.close(isOver)));
  let state: Parameters<CampaignFolder['end']>[1] = 'failed';
  try {
    executor = await whileWaiting('starting the workers', listener, stages.openExecutor());
    const context = searchContextOf(executor, stages);
    const { report, corpus } = await stages.search(context);
    if (stages.examinesOnExecutor !== true) await closeExecutor(!report.interrupted);
    const path = storage?.folder.ensureCreated();
    if (path !== undefined && !report.interrupted) unlessDiskFull(() => saveCorpus(path, corpus));
    unlessDiskFull(() => storage?.folder.saveReport(report));
    const campaign = {
      report,
      startedAt,
      inputs: storage?.journal.allInputs,
      folder: path && formatPath(path),
    };
    stages.onReport(campaign);
    const examined = await stages.examine(report, context);
    if (examined.report !== report) unlessDiskFull(() => storage?.folder.saveReport(examined.report));
    const published = stages.publish({ ...campaign, ...examined });
    state = report.interrupted || hasUnstored() ? 'interrupted' : 'finished';
    return published;
  } catch (error) {
    if (signal.aborted) state = 'interrupted';
    if (executor !== undefined && error instanceof Error) Object.assign(error, { isResumable: true });
    throw error;
  } finally {
    await closeExecutor(state === 'finished');
    storage?.folder.end(storage.journal, state, executor?.queue !== undefined);
  }
}

function searchContextOf<Runner extends Executor>(
  executor: Runner,
  { storage, signal, listener, duration = Infinity }: CampaignStages<Runner, Examination, unknown>,
): SearchContext<Runner> {
  const { queue } = executor;
  const begin = performance.now();
  let deadline = Infinity;
  const isTimeUp = (): boolean => performance.now() >= deadline;
  return {
    executor,
    signal: queue === undefined ? signal : AbortSignal.any([signal, queue.failureSignal]),
    elapsedMs: () => (storage?.journal.elapsedMs ?? 0) + performance.now() - begin,
    isTimeUp,
    wait: (activity, work) =>
      whileWaiting(() => (isTimeUp() ? `${TIME_IS_UP} · ${activity}` : activity), listener, work),
    async watch(cases, watcher) {
      deadline = performance.now() + duration;
      const ticks = setInterval(() => {
        if (storage?.journal.isReplaying === true) deadline = performance.now() + duration;
        watcher.showProgress();
        if (isTimeUp() && !watcher.hasRequiredCases()) queue?.withdraw();
      }, TICK_MS);
      const results = await cases.finally(() => clearInterval(ticks));
      queue?.failureSignal.throwIfAborted();
      return results;
    },
  };
}
