/** Starts the SQL server of a plan without faults or clients, and performs a task on it. */
import { rmSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import type { Plan } from '../../plan/index.ts';
import type { SqlResults, SqlTask } from '../sql/task.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { sandboxExecutor } from './sandbox/sandboxed-run.ts';
import { revealed } from '../../secrets/kept.ts';
import { createRawFolder } from '../../store/raw-folders.ts';

export interface TaskOutcome<Result> {
  /** Undefined if the task was interrupted before it had a result. */
  readonly result: Result | undefined;
  /** The server's name and version. */
  readonly release: string;
}

/** Runs an SQL task on the plan's server. The plan's host must be one that runs programs in a sandbox. */
export async function runSqlTask<Task extends SqlTask>(
  plan: Plan,
  task: Task,
  signal: AbortSignal,
): Promise<TaskOutcome<SqlResults[Task['kind']]>> {
  const folder = new RunFolder(createRawFolder());
  const { schedule: _, ...unscheduled } = revealed(plan);
  let release = plan.system.name;
  try {
    // Make the folder traversable, because the server may run as another user.
    await chmod(folder.path, 0o755);
    const { result } = await sandboxExecutor({ ...unscheduled, nemesis: [], checks: [] }, folder, {
      resultsFolder: folder.path,
      signal,
      task,
      reproduce: () => [],
      onEvent(event) {
        const [program] = event.kind === 'programs' ? event.programs : [];
        if (program !== undefined) release = `${program.name} ${program.version}`;
      },
    });
    return { result: result as SqlResults[Task['kind']] | undefined, release };
  } finally {
    rmSync(folder.path, { recursive: true, force: true });
  }
}
