/** Implements `faultline worker`: runs seeds from any campaign on the queue. */
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { THREAD_MEMORY_BYTES } from '../../../campaign/workers/threads.ts';
import { openServer, QueueUnusable, type Server } from '../../../campaign/workers/queue/redis.ts';
import { runWorker, type WorkerEvent } from '../../../campaign/workers/queue/worker.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { printError, stdout } from '../../output.ts';
import { faultlineBuild } from '../../../run/plan/environment.ts';

export interface WorkerCliOptions {
  readonly queue: string;
  readonly jobs: number;
  readonly allowModules?: string;
  readonly allowPrograms?: string;
  readonly idle: number;
}

export async function worker({
  queue,
  jobs,
  allowModules,
  allowPrograms,
  idle,
}: WorkerCliOptions): Promise<ExitCode> {
  const interrupt = listenForInterruption(stdout.line);
  let seeds = 0;
  let server: Server | undefined;
  try {
    server = await openServer(queue, { signal: interrupt.signal });
    const abilities = {
      faultline: faultlineBuild(),
      modules: allowModules === undefined ? undefined : resolve(allowModules),
      programs: allowPrograms === undefined ? undefined : resolve(allowPrograms),
    };
    stdout.line(
      `worker of Faultline ${abilities.faultline} on ${plural(jobs, 'thread')}, at Redis on ${server.displayUrl}`,
    );
    await runWorker({
      server,
      abilities,
      idle,
      threads: jobs,
      memory: THREAD_MEMORY_BYTES,
      signal: interrupt.signal,
      name: `${hostname()}-${process.pid}`,
      onEvent: (event) => {
        if (event.kind === 'done') seeds += event.seeds;
        else stdout.line(formatWorkerEvent(event));
      },
    });
    stdout.line(`${plural(seeds, 'seed')} run`);
    return EXIT.met;
  } catch (error) {
    if (!(error instanceof QueueUnusable)) throw error;
    printError(error.message);
    return interrupt.signal.aborted ? EXIT.interrupted : EXIT.harness;
  } finally {
    server?.close();
    interrupt.dispose();
  }
}

function formatWorkerEvent(event: Exclude<WorkerEvent, { kind: 'done' }>): string {
  const { plan, seed, id } = event.campaign;
  const campaign = `campaign ${id} (${plan}, from seed ${seed})`;
  if (event.kind === 'refused') return `${campaign}: skipped: ${event.why}`;
  return event.kind === 'joined' ? `${campaign}: joined` : `${campaign}: over`;
}
