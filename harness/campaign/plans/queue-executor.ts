/** Executes the seeds of an exploration on remote workers through a Redis queue. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatPath, formatPathArgument } from '../../../platform/text/paths.ts';
import type { ShrinkReport } from '../../diagnose/shrink/report.ts';
import { FINDING_SHRINK_LIMITS } from '../../diagnose/shrink/limits.ts';
import { systemDisplayPath } from '../../hosts/system-path.ts';
import { formatProblems, loadPlan, type Plan } from '../../plan/index.ts';
import { replayCommandFor as replay } from '../../store/follow-up-commands.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { addShrunkRun } from '../../store/shrunk-runs.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Journal } from '../folder/journal.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../seeds-in-flight.ts';
import { connectToQueue } from '../workers/queue/connection.ts';
import {
  explanationOf,
  packedVerdict,
  saveFetchedRun,
  type FetchedRun,
  type FetchedRunOptions,
} from '../workers/queue/fetched-run.ts';
import { digestOfModule, userModulesOf } from '../workers/queue/identity.ts';
import { omittedFilesMessage } from '../workers/queue/packed-folder.ts';
import { QueueUnusable } from '../workers/queue/redis.ts';
import type { PackedRun, QueuedModule } from '../workers/queue/wire.ts';
import type { PlanExecutor, ShrinkRun } from './executor.ts';
import type { Exploration, ExplorationListener } from './exploration.ts';
import { seedCommands } from './record.ts';

export interface QueueExecutorOptions {
  readonly out: string;
  readonly queue: string;
  readonly journal: Journal;
  readonly listener: ExplorationListener;
  readonly shouldShrink: boolean;
  /** The user's request to stop. */
  readonly signal: AbortSignal;
}

/** Connects to the queue and returns the executor. Rejects with `QueueUnusable`. */
export async function queueExecutor(
  campaign: Exploration,
  options: QueueExecutorOptions,
): Promise<PlanExecutor> {
  const { queue, journal, out, listener } = options;
  const write = listener.onNote;
  const { plan, space, trial, limit, fallback } = campaign;
  const modules = await queuedModulesOf(plan, space.isProgram);
  const save = (run: PackedRun, reproduce: FetchedRunOptions['reproduce'], isLatest = true): FetchedRun => {
    const saved = saveFetchedRun(run, { resultsFolder: out, reproduce, isLatest });
    const lacking = omittedFilesMessage(run.folder);
    if (lacking !== undefined) write(`${formatPath(saved.folder)}: ${lacking}`);
    return saved;
  };
  const connection = await connectToQueue(queue, {
    signal: options.signal,
    onNote: write,
    campaign: {
      id: journal.head.id,
      plan: plan.name,
      seed: plan.seed,
      faultline: journal.head.faultline,
      host: plan.host,
      fallback,
      project: space.isProgram ? process.cwd() : undefined,
      limit,
      modules,
    },
    onRun: (_, run) => save(run, (path) => [replay(path)], false).folder,
  });
  const queueClient = connection.client;
  /** Each failing run is fetched once and shared between `explain` and `record`. */
  const fetching = new Map<number, Promise<PackedRun | undefined>>();
  const fetched = (failing: Plan, signal: AbortSignal): Promise<PackedRun | undefined> => {
    const run = fetching.getOrInsertComputed(failing.seed, () =>
      queueClient.requestRunFolder('record', failing, signal),
    );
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
  const record: PlanExecutor['record'] = async (failing, planFile, signal) => {
    const run = await fetched(failing, signal);
    if (run === undefined) throw new QueueUnusable('no worker recorded the failing run again');
    return save(run, (folder) => seedCommands(folder, planFile));
  };
  const shrink: ShrinkRun = async (path, signature, signal) => {
    write(`shrinking on a worker, for at most ${FINDING_SHRINK_LIMITS.budget[trial.cost] / 1000} s …`);
    const loaded = loadPlan(new RunFolder(path).plan, {}, campaign.catalogue);
    if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
    const { plan: failing } = loaded;
    const run = await queueClient
      .requestRunFolder(
        'shrink',
        signature === undefined ? failing : { ...failing, expect: 'invalid', expectedFindings: [signature] },
        signal,
      )
      .catch((error: QueueUnusable) => void write(`not shrunk, because ${error.message}`)); // the finding stands
    if (run === undefined) return false;
    const {
      folder: at,
      verdict,
      plan: smallest,
    } = save(run, (path) => [`faultline run ${formatPathArgument(join(path, 'plan.yaml'))}`, replay(path)]);
    addShrunkRun(path, at);
    const report = JSON.parse(readFileSync(new RunFolder(at).shrink, 'utf8')) as ShrinkReport;
    listener.onShrunk({ report, verdict, folder: at }, smallest, failing);
    return true;
  };
  return {
    run: (seedPlan, signal) => queueClient.run(seedPlan, signal),
    jobs: MAX_SEEDS_IN_FLIGHT,
    threads: () => queueClient.cores,
    ...(trial.cost === 'thread' && { explain }),
    record,
    shrink: options.shouldShrink ? shrink : undefined,
    queue: {
      workerStatus: connection.workerStatus,
      withdraw: () => queueClient.withdraw(),
      failureSignal: queueClient.failureSignal,
    },
    close: connection.close,
  };
}

/** A program's modules are not compared, but a worker must find its system. */
async function queuedModulesOf(plan: Plan, isProgram: boolean): Promise<readonly QueuedModule[]> {
  const queued: QueuedModule[] = [];
  for (const { kind, name } of userModulesOf(plan)) {
    const path = systemDisplayPath(name);
    if (path.startsWith('/') && (!isProgram || kind === 'system'))
      throw new QueueUnusable(
        `${name} is outside the working directory; run from the project root, so that workers can find it in their copy`,
      );
    if (!isProgram) queued.push({ kind, name, path, digest: await digestOfModule(name, kind) });
  }
  return queued;
}
