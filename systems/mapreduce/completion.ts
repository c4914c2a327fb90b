/**
 * The commit rule: only the first completed attempt of a task counts (MapReduce paper §3.3). A straggler, the loser of
 * a race with a backup, or a resent report finds the task done, and is told only that the attempt is over.
 */
import type { Bugs } from './bugs.ts';
import type { JobState } from './job-state.ts';
import type { MapDoneMessage, TaskName } from './messages.ts';

/** Returns whether the task number is in range for the job. */
export function isTaskInRange({ spec }: JobState, { phase, task }: TaskName): boolean {
  return task < (phase === 'map' ? spec.splits : spec.reducers);
}

export function shouldAcceptMapResult(job: JobState, { task, buckets }: MapDoneMessage, bugs: Bugs): boolean {
  if (buckets.length !== job.spec.reducers || job.isOver) return false;
  return job.findCompletedMap(task.task) === undefined || bugs.has('duplicate-completion-counted');
}

export function shouldAcceptCommit(job: JobState, attempt: number, { task }: TaskName, bugs: Bugs): boolean {
  if (job.failure !== undefined) return false;
  const published = job.findPublishedPartition(task);
  return published === undefined || (published.attempt !== attempt && bugs.has('late-commit-accepted'));
}
