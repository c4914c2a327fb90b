/** Keeps a run on one real processor, where a switch between the tracer and a thread costs least. */
import { readdirSync } from 'node:fs';
import { sys } from '../kernel/libc.ts';

let pinnedCpu: number | undefined;

/** Call between runs. Moves the tracer and the driver that it has kept; programs inherit the processor from them. */
export function pinToProcessor(cpu: number, driverPid: number | undefined): void {
  if (cpu === pinnedCpu) return;
  pinnedCpu = cpu;
  const mask = Buffer.alloc(128);
  mask[cpu >> 3] = 1 << (cpu & 7);
  const driverThreads = driverPid === undefined ? [] : readdirSync(`/proc/${driverPid}/task`).map(Number);
  for (const tid of [0, ...driverThreads]) sys.setaffinity(tid, mask.length, mask);
}
