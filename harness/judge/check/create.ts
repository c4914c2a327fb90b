/** Chooses the thread in which histories are checked. */
import { chooseWorkerHeapMb } from './heap.ts';
import { LocalChecks, type HistoryChecks } from './local.ts';
import { SupervisedChecks, type SupervisedCheckOptions } from './supervised.ts';

/** Uses a worker only if there is a limit to enforce or the heap may not suffice, because starting a thread doubles the time of a small check. */
export function createHistoryChecks(
  paths: readonly string[],
  options: Omit<SupervisedCheckOptions, 'heap'>,
): HistoryChecks {
  const { checkRequest, progress } = options;
  const heap = chooseWorkerHeapMb(paths);
  if (checkRequest.isTimeoutDefault && checkRequest.isMemoryDefault && heap === undefined)
    return new LocalChecks(checkRequest, progress);
  return new SupervisedChecks({ ...options, heap });
}
