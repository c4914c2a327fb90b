/**
 * The coordinator (the paper's master) accepts jobs, assigns tasks and decides which attempts count. Results are
 * durable in the ledger before they are acknowledged. Task assignments are rebuilt from heartbeats after a restart.
 */
import type { DiskCompletion, Json, Node, NodeId, NodeStatus, RequestId, TimerId } from '../contract.ts';
import { CorruptFile } from '../kit/json-records.ts';
import type { Bugs } from './bugs.ts';
import { ClientRequests } from './client-requests.ts';
import { shouldAcceptCommit, isTaskInRange, shouldAcceptMapResult } from './completion.ts';
import type { JobState } from './job-state.ts';
import { WriteAheadLog } from './ledger.ts';
import type { MarkingEnv } from './marks.ts';
import {
  parseMessage,
  type AssignMessage,
  type HeartbeatMessage,
  type AttemptFailedMessage,
  type MapDoneMessage,
  type Message,
  type ReduceDoneMessage,
  type TaskName,
  type ToWorker,
  type WriteMessage,
} from './messages.ts';
import { OutputStore } from './output-store.ts';
import { JobRegistry } from './registry.ts';
import { isSameTask, Scheduler } from './scheduler.ts';
import type { Settings } from './settings.ts';
import { WITHOUT_LOG } from '../kit/without-log.ts';

export class Coordinator implements Node {
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #bugs: Bugs;
  readonly #jobRegistry: JobRegistry;
  readonly #writeAheadLog: WriteAheadLog;
  readonly #outputStore: OutputStore;
  readonly #scheduler: Scheduler;
  readonly #clients: ClientRequests;
  /** True once the epoch is durable, so that job and attempt numbers can be allocated. */
  #isServing = false;
  /** The attempts whose output file is being renamed into place. */
  readonly #committingAttempts = new Set<number>();

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    const { heartbeat, workerTimeout, backupAfter, checkpointEvery, module } = settings;
    this.#env = env;
    this.#settings = settings;
    this.#bugs = bugs;
    this.#jobRegistry = new JobRegistry(module);
    this.#outputStore = new OutputStore(env.disk, bugs);
    this.#scheduler = new Scheduler(
      env.peers,
      Math.ceil(workerTimeout / heartbeat),
      Math.ceil(backupAfter / heartbeat),
    );
    this.#writeAheadLog = new WriteAheadLog({
      disk: env.disk,
      checkpointEvery,
      apply: (record) => this.#jobRegistry.apply(record),
      state: () => this.#jobRegistry.checkpointRecords(),
      onCheckpoint: () => env.reached('checkpoint'),
    });
    this.#clients = new ClientRequests(
      env,
      settings,
      this.#jobRegistry,
      this.#writeAheadLog,
      this.#outputStore,
    );
  }

  onStart(): void {
    const env = this.#env;
    const registry = this.#jobRegistry;
    const ledger = this.#writeAheadLog;
    try {
      if (ledger.recover()) env.reached('torn-tail');
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      env.halt(error.message);
      return;
    }
    if (registry.epoch > 0) env.reached('recovered');
    if (registry.openJobs.length > 0) env.reached('recovered-unfinished');
    for (const job of registry.openJobs) job.mayReduce = job.isMapped;
    this.#outputStore.clear();
    ledger.append({ type: 'epoch', epoch: registry.epoch + 1 });
    ledger.whenDurable(() => (this.#isServing = true));
    env.log('started', { epoch: registry.epoch, jobs: registry.size, open: registry.openJobs.length });
    env.setTimer(this.#settings.heartbeat);
  }

  onTimer(_timer: TimerId): void {
    this.#env.setTimer(this.#settings.heartbeat);
    for (const worker of this.#scheduler.tick()) {
      this.#env.log('worker timed out', { worker });
      this.#env.reached('worker-dead');
      for (const job of this.#jobRegistry.openJobs) {
        for (const map of job.splitsStoredOn(worker)) this.#markMapLost(job, map);
      }
    }
    this.#schedule();
  }

  onMessage(from: NodeId, json: Json): void {
    if (!this.#isServing) return;
    const message = parseMessage(json);
    if (message === undefined || !this.#dispatch(from, message)) {
      this.#env.log('ignored an unknown message', { from });
      return;
    }
    this.#schedule();
  }

  onRequest(id: RequestId, body: Json): void {
    this.#clients.handle(id, body, this.#isServing);
    this.#schedule();
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) {
      this.#env.halt(`the disk failed: ${error}`);
      return;
    }
    if (this.#writeAheadLog.onDiskCompletion(token) || this.#outputStore.onDiskCompletion(token))
      this.#schedule();
  }

  status(isShown = false): NodeStatus {
    const registry = this.#jobRegistry;
    const ledger = this.#writeAheadLog;
    const env = this.#env;
    const scheduler = this.#scheduler;
    return {
      role: 'coordinator',
      term: registry.epoch,
      leader: env.id,
      logEnd: ledger.writtenCount,
      commit: ledger.durableCount,
      applied: ledger.writtenCount,
      facts: {
        jobs: registry.size,
        open: registry.openJobs.length,
        running: scheduler.runningAttempts.map(({ number, worker, task }) => ({ number, worker, ...task })),
      },
      ...(isShown && { details: { ...WITHOUT_LOG, ...registry.openJobs[0]?.details } }),
    };
  }

  /** Dispatches a message. Returns false if workers never send its type to the coordinator. */
  #dispatch(from: NodeId, message: Message): boolean {
    switch (message.type) {
      case 'beat':
        this.#onHeartbeat(from, message);
        return true;
      case 'mapped':
        this.#onMapDone(from, message);
        return true;
      case 'write':
        this.#onWrite(from, message);
        return true;
      case 'reduced':
        this.#onReduceDone(from, message);
        return true;
      case 'fetch-failed':
      case 'failed':
      case 'gave-up':
        this.#onAttemptFailed(from, message);
        return true;
      default:
        return false;
    }
  }

  #onHeartbeat(worker: NodeId, { life, running, keeps }: HeartbeatMessage): void {
    const scheduler = this.#scheduler;
    const registry = this.#jobRegistry;
    if (scheduler.recordHeartbeat(worker, life)) this.#env.reached('worker-restarted');
    const finishedJobs = keeps.filter((job) => registry.byNumber(job)?.isOver ?? true);
    if (finishedJobs.length > 0) this.#send(worker, { type: 'forget', jobs: finishedJobs });
    const assigned = scheduler.attemptOf(worker);
    if (assigned !== undefined) {
      if (running?.attempt === assigned.number || assigned.ageTicks === 0) return;
      // Resend the assignment in case it was lost. Workers ignore duplicates.
      if (assigned.assignment !== undefined) this.#send(worker, assigned.assignment);
      else scheduler.end(assigned.number);
    } else if (running !== null) this.#adoptAttempt(worker, running);
  }

  /** Adopts a running attempt that the scheduler does not know, such as one assigned before a coordinator restart. */
  #adoptAttempt(worker: NodeId, { attempt, ...task }: NonNullable<HeartbeatMessage['running']>): void {
    const job = this.#jobRegistry.byNumber(task.job);
    if (job === undefined || !isTaskInRange(job, task) || job.isDone(task.phase, task.task)) {
      this.#sendAttemptOver(worker, attempt);
      return;
    }
    this.#env.reached('attempt-adopted');
    this.#scheduler.start(worker, attempt, task);
  }

  #onMapDone(worker: NodeId, message: MapDoneMessage): void {
    const { attempt, task, buckets, lines, pairs } = message;
    const job = this.#jobOf(task);
    if (job !== undefined && shouldAcceptMapResult(job, message, this.#bugs)) {
      const { job: number, task: map } = task;
      this.#writeAheadLog.append({
        type: 'mapped',
        job: number,
        map,
        attempt,
        worker,
        buckets,
        lines,
        pairs,
      });
      this.#env.reached('map-done');
      if (job.isMapped) this.#writeAheadLog.whenDurable(() => (job.mayReduce = true));
      this.#cancelOtherAttempts(attempt, task);
    } else this.#env.reached('map-reported-again');
    this.#scheduler.end(attempt);
    this.#writeAheadLog.whenDurable(() => this.#sendAttemptOver(worker, attempt));
  }

  #onWrite(worker: NodeId, { attempt, task, offset, text }: WriteMessage): void {
    const job = this.#jobOf(task);
    if (job !== undefined && shouldAcceptCommit(job, attempt, task, this.#bugs)) {
      this.#send(worker, {
        type: 'wrote',
        attempt,
        size: this.#outputStore.write(attempt, task, offset, text),
      });
    } else this.#rejectLateCommit(worker, attempt, task);
  }

  #onReduceDone(worker: NodeId, message: ReduceDoneMessage): void {
    const { attempt, task } = message;
    const job = this.#jobOf(task);
    if (job === undefined || !shouldAcceptCommit(job, attempt, task, this.#bugs)) {
      this.#rejectLateCommit(worker, attempt, task);
    } else if (this.#committingAttempts.has(attempt)) return;
    else if (!this.#outputStore.verifyChecksum(attempt, task, message)) {
      // The temporary file is incomplete, for example after a coordinator restart. Tell the worker where to resume.
      this.#send(worker, { type: 'wrote', attempt, size: this.#outputStore.sizeOf(attempt) });
    } else {
      this.#committingAttempts.add(attempt);
      this.#outputStore.rename(attempt, task, () => {
        this.#committingAttempts.delete(attempt);
        // Another attempt may have committed during the rename.
        if (shouldAcceptCommit(job, attempt, task, this.#bugs)) this.#publishOutput(job, worker, message);
        else this.#rejectLateCommit(worker, attempt, task);
      });
    }
  }

  #publishOutput(
    job: JobState,
    worker: NodeId,
    { attempt, task, length, crc, keys, out }: ReduceDoneMessage,
  ): void {
    const { job: number, task: partition } = task;
    const record = { type: 'published', job: number, partition, attempt, length, crc, keys, out } as const;
    this.#writeAheadLog.append(record);
    this.#env.reached('reduce-done');
    this.#outputStore.drop(attempt, task);
    this.#scheduler.end(attempt);
    this.#cancelOtherAttempts(attempt, task);
    this.#writeAheadLog.whenDurable(() => this.#sendAttemptOver(worker, attempt));
    if (job.isOver) this.#finish(job, 'job-done');
  }

  #onAttemptFailed(worker: NodeId, message: AttemptFailedMessage): void {
    const { attempt } = message;
    this.#scheduler.end(attempt);
    if (message.type === 'gave-up') return;
    const job = this.#jobRegistry.byNumber(message.job);
    if (job !== undefined && !job.isOver) {
      if (message.type === 'failed') {
        this.#writeAheadLog.append({ type: 'failed', job: job.number, why: message.why });
        this.#finish(job, 'job-failed');
      } else if (job.findCompletedMap(message.map)?.attempt === message.mapAttempt)
        this.#markMapLost(job, message.map);
    }
    this.#writeAheadLog.whenDurable(() => this.#sendAttemptOver(worker, attempt));
  }

  /** Marks a completed map for re-execution because its output is unavailable (§3.3). */
  #markMapLost(job: JobState, map: number): void {
    if (this.#bugs.has('lost-map-output-not-rerun')) return;
    this.#env.reached('map-lost');
    this.#env.log('rerunning a map', { job: job.id, map });
    this.#writeAheadLog.append({ type: 'lost', job: job.number, map });
  }

  #rejectLateCommit(worker: NodeId, attempt: number, task: TaskName): void {
    this.#env.reached('late-commit');
    this.#outputStore.drop(attempt, task);
    this.#scheduler.end(attempt);
    this.#writeAheadLog.whenDurable(() => this.#sendAttemptOver(worker, attempt));
  }

  #finish(job: JobState, mark: 'job-done' | 'job-failed'): void {
    this.#env.log(mark === 'job-done' ? 'done' : 'failed', { job: job.id });
    if (mark === 'job-done') this.#env.reached('job-done');
    else this.#env.reached('job-failed');
    for (const { number, worker, task } of this.#scheduler.runningAttempts) {
      if (task.job !== job.number) continue;
      this.#scheduler.end(number);
      this.#sendAttemptOver(worker, number);
    }
    this.#clients.jobEnded(job);
  }

  /** Cancels the other attempts of a completed task. */
  #cancelOtherAttempts(attempt: number, done: TaskName): void {
    for (const { number, worker, task } of this.#scheduler.runningAttempts) {
      if (number === attempt || !isSameTask(task, done)) continue;
      this.#env.reached('backup-lost-race');
      this.#scheduler.end(number);
      this.#sendAttemptOver(worker, number);
    }
  }

  #schedule(): void {
    if (!this.#isServing) return;
    for (const worker of this.#scheduler.idleWorkers) {
      const next = this.#scheduler.nextTask(worker, this.#jobRegistry.openJobs);
      if (next === undefined) continue;
      if (next.backup) this.#env.reached('backup');
      const { job, task } = next;
      const attempt = this.#jobRegistry.nextNumber();
      const sources = task.phase === 'reduce' ? job.mapOutputSources(task.task) : [];
      const assignMessage: AssignMessage = { type: 'assign', attempt, task, spec: job.spec.json, sources };
      this.#scheduler.start(worker, attempt, task, assignMessage);
      this.#send(worker, assignMessage);
    }
  }

  #jobOf(task: TaskName): JobState | undefined {
    const job = this.#jobRegistry.byNumber(task.job);
    return job !== undefined && isTaskInRange(job, task) ? job : undefined;
  }

  #sendAttemptOver(worker: NodeId, attempt: number): void {
    this.#send(worker, { type: 'over', attempt });
  }

  #send(worker: NodeId, message: ToWorker): void {
    this.#env.send(worker, message);
  }
}
