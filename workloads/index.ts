/** The built-in workloads, by name. */
import { gfsAppend } from './gfs/gfs-append.ts';
import { gfsFile } from './gfs/gfs-file.ts';
import { gfsNamespace } from './gfs/gfs-namespace.ts';
import { gfsSnapshot } from './gfs/gfs-snapshot.ts';
import { ackedQueue } from './acked-queue.ts';
import { bank } from './bank.ts';
import { counter } from './counter.ts';
import { draw } from './draw.ts';
import { kv } from './kv.ts';
import { lease } from './lease.ts';
import { lock } from './lock.ts';
import { gCounter, pnCounter } from './maelstrom/counters.ts';
import { echo } from './maelstrom/echo.ts';
import { kafka } from './maelstrom/kafka.ts';
import { linKv } from './maelstrom/lin-kv.ts';
import { broadcast, gSet } from './maelstrom/sets.ts';
import { txnListAppend, txnRwRegister } from './maelstrom/transactions.ts';
import { mapreduceJob } from './mapreduce-job.ts';
import { queue } from './queue.ts';
import { register } from './register.ts';
import { set } from './set.ts';
import { tick } from './tick.ts';
import { listAppend, longFork, rwRegister } from './transactions.ts';
import { uniqueIds } from './unique-ids.ts';
import { watch } from './watch.ts';
import { ownWorkload, type OwnWorkload } from './own.ts';
import { generatesLoad, type Workload, type WorkloadTraits } from './types.ts';
import { predicate } from './predicate.ts';
import { requests } from './requests.ts';

export const workloads: Record<string, WorkloadTraits> = {
  'gfs-file': gfsFile,
  'gfs-append': gfsAppend,
  'gfs-namespace': gfsNamespace,
  'gfs-snapshot': gfsSnapshot,
  echo,
  broadcast,
  'g-set': gSet,
  'g-counter': gCounter,
  'pn-counter': pnCounter,
  'lin-kv': linKv,
  kafka,
  'txn-list-append': txnListAppend,
  'txn-rw-register': txnRwRegister,
  'acked-queue': ackedQueue,
  bank,
  counter,
  draw,
  kv,
  lease,
  'list-append': listAppend,
  lock,
  'long-fork': longFork,
  'mapreduce-job': mapreduceJob,
  predicate,
  queue,
  register,
  requests,
  'rw-register': rwRegister,
  set,
  tick,
  'unique-ids': uniqueIds,
  watch,
};

/** The built-in workloads that have a generator. */
export const loads: Record<string, Workload> = Object.fromEntries(
  Object.values(workloads).flatMap((workload) =>
    generatesLoad(workload) ? [[workload.name, workload]] : [],
  ),
);

/** Returns the workload that a plan names or defines inline. */
export function workloadOf({
  name,
  own,
}: {
  readonly name: string;
  readonly own?: OwnWorkload | undefined;
}): WorkloadTraits {
  return own === undefined ? workloads[name]! : ownWorkload(own);
}
