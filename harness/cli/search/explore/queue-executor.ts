/** Executes the seeds of an exploration on remote workers through a Redis queue. */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { MAX_SEEDS_IN_FLIGHT } from '../../../campaign/seeds-in-flight.ts';
import type { CampaignFolder } from '../../../campaign/folder/campaign-folder.ts';
import { Journal } from '../../../campaign/folder/journal.ts';
import { isSystemPath, systemDisplayPath } from '../../../hosts/system-path.ts';
import { formatProblems, loadPlan, type Plan } from '../../../plan/index.ts';
import { QueueClient } from '../../../campaign/workers/queue/queue-client.ts';
import { digestOf } from '../../../campaign/workers/queue/identity.ts';
import {
  explanationOf,
  saveFetchedRun,
  packedVerdict,
  type FetchedRunOptions,
  type FetchedRun,
} from '../../../campaign/workers/queue/fetched-run.ts';
import { omittedFilesMessage } from '../../../campaign/workers/queue/packed-folder.ts';
import { openServer, QueueUnusable } from '../../../campaign/workers/queue/redis.ts';
import type { PackedRun } from '../../../campaign/workers/queue/wire.ts';
import type { ShrinkReport } from '../../../diagnose/shrink/report.ts';
import { FINDING_SHRINK_LIMITS } from '../../../diagnose/shrink/shrink.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { addShrunkRun } from '../../../store/shrunk-runs.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { plural } from '../../../../platform/text/text.ts';
import { replayCommandFor as replay } from '../../../store/follow-up-commands.ts';
import type { Campaign } from './campaign.ts';
import type { Executor, ShrinkRun } from './executor.ts';
import { shrinkLines } from '../../../views/terminal/shrink-report.ts';
import { journalHeaderOf, type SeedSelectionOptions } from './journal-head.ts';

export interface QueueExecutorOptions extends SeedSelectionOptions {
  readonly out: string;
  readonly queue: string;
  readonly folder: CampaignFolder;
  readonly write: (line: string) => void;
  readonly shouldShrink: boolean;
  /** The user's request to stop. */
  readonly signal: AbortSignal;
}

/** After this long without a response from Redis, the progress line says so; ms. */
const NO_RESPONSE_WARNING_MS = 5000;

/**
 * The number of seeds that run at the same time on real processes. More would delay the use of their results in
 * choosing new seeds.
 */
const MAX_CONCURRENT_PROCESS_SEEDS = 32;

/** Connects to the queue and returns the executor. Rejects with `QueueUnusable`. */
export async function queueExecutor(campaign: Campaign, options: QueueExecutorOptions): Promise<Executor> {
  const { queue, folder, out, write } = options;
  const { plan, space, trial, limit, fallback } = campaign;
  if (!space.isProgram && isSystemPath(plan.workload.name))
    throw new QueueUnusable(
      `workers cannot run a custom workload module such as ${systemDisplayPath(plan.workload.name)}; explore it without --queue`,
    );
  const { name } = plan.system;
  const isOwn = isSystemPath(name);
  if (isOwn && systemDisplayPath(name).startsWith('/'))
    throw new QueueUnusable(
      `${name} is outside the working directory; run from the project root, so that workers can find it in their copy`,
    );
  const server = await openServer(queue, { signal: options.signal });
  if (server.warning !== undefined) write(server.warning);
  let journal: Journal;
  try {
    journal =
      campaign.journal ??
      Journal.begin(folder.ensureCreated(), {
        id: randomUUID().slice(0, 8),
        ...journalHeaderOf(plan, options),
      });
  } catch (error) {
    server.close();
    throw error;
  }
  const save = (run: PackedRun, reproduce: FetchedRunOptions['reproduce'], isLatest = true): FetchedRun => {
    const saved = saveFetchedRun(run, { resultsFolder: out, system: name, reproduce, isLatest });
    const lacking = omittedFilesMessage(run.folder);
    if (lacking !== undefined) write(`${relative(process.cwd(), saved.folder)}: ${lacking}`);
    return saved;
  };
  const queueClient = new QueueClient({
    server,
    campaign: {
      id: journal.head.id,
      plan: plan.name,
      seed: plan.seed,
      faultline: journal.head.faultline,
      host: plan.host,
      fallback,
      project: space.isProgram ? process.cwd() : undefined,
      limit,
      module: isOwn ? { path: systemDisplayPath(name), digest: digestOf(name) } : undefined,
    },
    onRefusal: (worker, reason) => write(`worker ${worker} can’t take part: ${reason}`),
    onRun: (_, run) => save(run, (path) => [replay(path)], false).folder,
  });
  /** Each failing run is fetched once and shared between `explain` and `record`. */
  const fetching = new Map<number, Promise<PackedRun | undefined>>();
  const fetched = (failing: Plan, signal: AbortSignal): Promise<PackedRun | undefined> => {
    const run = fetching.get(failing.seed) ?? queueClient.requestRunFolder('record', failing, signal);
    fetching.set(failing.seed, run);
    return run;
  };
  const printVerdict = (seed: number, verdict: RunVerdict | undefined): void => {
    for (const line of verdict === undefined ? [] : explanationOf(verdict)) write(`seed ${seed}: ${line}`);
  };
  const explain = (failing: Plan): void => {
    const { seed } = failing;
    void fetched(failing, queueClient.failureSignal).then(
      (run) => printVerdict(seed, run && packedVerdict(run)),
      () => undefined, // on failure, `record` fetches the run again and reports the error
    );
  };
  const record: Executor['record'] = async (failing, { signal, onEvent, reproduce }) => {
    const run = await fetched(failing, signal);
    if (run === undefined) throw new QueueUnusable('no worker recorded the failing run again');
    const outcome = save(run, reproduce);
    onEvent({ kind: 'judged', folder: outcome.folder, verdict: outcome.verdict });
    return outcome;
  };
  const shrink: ShrinkRun = async (path, { signature, signal, write, verbose }) => {
    write(`shrinking on a worker, for at most ${FINDING_SHRINK_LIMITS.budget[trial.cost] / 1000} s …`);
    const loaded = loadPlan(new RunFolder(path).plan, {}, campaign.catalogue);
    if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
    const { plan: failing } = loaded;
    const run = await queueClient.requestRunFolder(
      'shrink',
      signature === undefined ? failing : { ...failing, expect: 'invalid', expectedFindings: [signature] },
      signal,
    );
    if (run === undefined) return false;
    const {
      folder: at,
      verdict,
      plan: smallest,
    } = save(run, (path) => [
      `faultline run ${shellWord(relative(process.cwd(), join(path, 'plan.yaml')))}`,
      replay(path),
    ]);
    addShrunkRun(path, at);
    const report = JSON.parse(readFileSync(new RunFolder(at).shrink, 'utf8')) as ShrinkReport;
    for (const line of shrinkLines({ report, verdict, folder: at }, smallest, {
      verbose,
      expect: failing.expect,
    }))
      write(line);
    return true;
  };
  if (journal.size > 0)
    write(`resuming ${relative(process.cwd(), journal.folder)}: ${plural(journal.size, 'seed')} known`);
  return {
    runner: journal.wrapRunner(queueClient),
    trial: queueClient,
    jobs: MAX_SEEDS_IN_FLIGHT,
    maxSeedsInFlight: trial.cost === 'thread' ? MAX_SEEDS_IN_FLIGHT : MAX_CONCURRENT_PROCESS_SEEDS,
    threads: () => queueClient.cores,
    ...(trial.cost === 'thread' && { explain }),
    record,
    shrink: options.shouldShrink ? shrink : undefined,
    workerStatus: () =>
      server.silenceMs() >= NO_RESPONSE_WARNING_MS
        ? `Redis at ${server.displayUrl} is not responding`
        : queueClient.workers.count === 0
          ? `no worker: ${workerInstructions(queue)}`
          : `${plural(queueClient.workers.count, 'worker')} (${plural(queueClient.workers.cores, 'core')})`,
    abortQueuedSeeds: () => queueClient.withdraw(),
    failureSignal: queueClient.failureSignal,
    close: async (isOver) => {
      await queueClient.close(isOver);
      server.close();
    },
  };
}

/**
 * Returns instructions for starting a worker. Omits a URL that may contain a password, because progress output is often
 * logged.
 */
export function workerInstructions(queue: string): string {
  return /[@?]/.test(queue)
    ? 'start faultline worker with the same address in FAULTLINE_QUEUE'
    : `faultline worker --queue ${shellWord(queue)}`;
}
