/**
 * Tracks task assignments. This state is not persisted, because it can be rebuilt from heartbeats.
 *
 * Time is measured in timer ticks instead of by a clock, so that a clock jump or a coordinator pause does not make the
 * workers appear dead.
 */
import type { NodeId } from '../contract.ts';
import type { JobState } from './job-state.ts';
import type { AssignMessage, TaskName } from './messages.ts';

export interface Attempt {
  readonly number: number;
  readonly worker: NodeId;
  readonly task: TaskName;
  /** The assignment message, kept for resending. Undefined for an adopted attempt. */
  readonly assignment: AssignMessage | undefined;
  /** The number of ticks since the attempt was assigned. */
  ageTicks: number;
}

export interface NextTask {
  readonly job: JobState;
  readonly task: TaskName;
  readonly backup: boolean;
}

interface Worker {
  readonly id: NodeId;
  /** Identifies the worker's process. Undefined until the first heartbeat. */
  incarnation: number | undefined;
  isAlive: boolean;
  /** The number of ticks since the last heartbeat. */
  silentTicks: number;
  attempt: Attempt | undefined;
}

export class Scheduler {
  readonly #workers: ReadonlyMap<NodeId, Worker>;
  /** The timeouts, in ticks, for declaring a worker dead and for starting a backup attempt. */
  readonly #deadTimeout: number;
  readonly #backupTimeoutTicks: number;

  constructor(workers: readonly NodeId[], deadAfter: number, backupAfter: number) {
    this.#workers = new Map(
      workers.map((id) => [
        id,
        { id, incarnation: undefined, isAlive: false, silentTicks: 0, attempt: undefined },
      ]),
    );
    this.#deadTimeout = deadAfter;
    this.#backupTimeoutTicks = backupAfter;
  }

  /** The live workers that have no task. */
  get idleWorkers(): readonly NodeId[] {
    return [...this.#workers.values()].flatMap(({ id, isAlive, attempt }) =>
      isAlive && !attempt ? [id] : [],
    );
  }

  get runningAttempts(): readonly Attempt[] {
    return [...this.#workers.values()].flatMap(({ attempt }) => attempt ?? []);
  }

  attemptOf(worker: NodeId): Attempt | undefined {
    return this.#workers.get(worker)?.attempt;
  }

  /** Records a heartbeat. If the worker has restarted, drops its attempt and returns true. */
  recordHeartbeat(id: NodeId, incarnation: number): boolean {
    const worker = this.#workers.get(id);
    if (worker === undefined) return false;
    const isAnother = worker.incarnation !== undefined && worker.incarnation !== incarnation;
    if (isAnother) worker.attempt = undefined;
    worker.incarnation = incarnation;
    worker.isAlive = true;
    worker.silentTicks = 0;
    return isAnother;
  }

  /** Advances time by one tick. Returns the workers newly declared dead. */
  tick(): readonly NodeId[] {
    const dead: NodeId[] = [];
    for (const worker of this.#workers.values()) {
      if (worker.attempt !== undefined) worker.attempt.ageTicks++;
      if (!worker.isAlive || ++worker.silentTicks < this.#deadTimeout) continue;
      worker.isAlive = false;
      worker.attempt = undefined;
      dead.push(worker.id);
    }
    return dead;
  }

  start(id: NodeId, number: number, task: TaskName, assignMessage?: AssignMessage): void {
    const worker = this.#workers.get(id);
    if (worker !== undefined)
      worker.attempt = { number, worker: id, task, assignment: assignMessage, ageTicks: 0 };
  }

  end(number: number): void {
    for (const worker of this.#workers.values()) {
      if (worker.attempt?.number === number) worker.attempt = undefined;
    }
  }

  /**
   * Chooses a task for an idle worker: jobs in order, and maps before reduces. If every remaining task is already
   * running, chooses a backup of a long-running task (§3.6).
   */
  nextTask(worker: NodeId, jobs: readonly JobState[]): NextTask | undefined {
    const running = this.runningAttempts;
    const attempts = (name: TaskName): readonly Attempt[] =>
      running.filter(({ task }) => isSameTask(task, name));
    for (const job of jobs) {
      const task = runnableTasks(job).find((name) => attempts(name).length === 0);
      if (task !== undefined) return { job, task, backup: false };
    }
    for (const job of jobs) {
      for (const task of runnableTasks(job)) {
        const [firstAttempt, secondAttempt] = attempts(task);
        if (firstAttempt === undefined || secondAttempt !== undefined || firstAttempt.worker === worker)
          continue;
        if (firstAttempt.ageTicks >= this.#backupTimeoutTicks) return { job, task, backup: true };
      }
    }
    return undefined;
  }
}

/** Returns the job's unfinished tasks that may run now, in order. */
function runnableTasks(job: JobState): readonly TaskName[] {
  const { number, spec } = job;
  const left = (phase: TaskName['phase'], count: number): TaskName[] => {
    const names: TaskName[] = [];
    for (let task = 0; task < count; task++) {
      if (!job.isDone(phase, task)) names.push({ job: number, phase, task });
    }
    return names;
  };
  const maps = left('map', spec.splits);
  return job.isMapped && job.mayReduce ? [...maps, ...left('reduce', spec.reducers)] : maps;
}

export function isSameTask(one: TaskName, other: TaskName): boolean {
  return one.job === other.job && one.phase === other.phase && one.task === other.task;
}
