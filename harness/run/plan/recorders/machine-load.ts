/** Measures machine load during a run, because other work on the machine limits the system's throughput. */
import { availableParallelism, cpus, loadavg } from 'node:os';
import type { Entry } from '../../../../history/recorder.ts';

/** Starts measuring. Returns a function that creates the history entry for the time since this call. */
export function measureMachineLoad(): () => Entry {
  const before = processorTime();
  return () => {
    const after = processorTime();
    const all = after.total - before.total;
    const value = {
      idle: all > 0 ? Math.round(((after.idle - before.idle) / all) * 1000) / 1000 : 1,
      load: Math.round(loadavg()[0]! * 10) / 10,
      processors: availableParallelism(),
    };
    return { process: 'host', type: 'info', f: 'machine', value };
  };
}

function processorTime(): { readonly idle: number; readonly total: number } {
  const times = cpus().map((processor) => processor.times);
  const sum = (select: (time: (typeof times)[number]) => number): number =>
    times.reduce((total, time) => total + select(time), 0);
  return {
    idle: sum(({ idle }) => idle),
    total: sum(({ user, nice, sys, idle, irq }) => user + nice + sys + idle + irq),
  };
}
