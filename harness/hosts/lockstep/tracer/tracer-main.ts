/**
 * The tracer's process. Runs a command and its descendants one thread at a time, in virtual time. Must run in a sandbox.
 *
 *   node tracer-main.js OPTIONS_AS_JSON
 */
import { fstatSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { isInSandbox } from '../../sandbox/enter.ts';
import {
  STEPS_FILE,
  SUMMARY_FILE,
  type TracerEnd,
  type TracerOptions,
  type TracerSummary,
} from '../protocol.ts';
import { StepLog } from '../step-log.ts';
import { MILLISECOND } from './world/clock.ts';
import { controlOf } from './control.ts';
import { Descriptor } from './world/descriptors.ts';
import { isolate, stableEnvironment } from './isolation.ts';
import { POLLIN, signals, suspendHandler } from './kernel/libc.ts';
import { MemoryFolders } from './world/memory-folders.ts';
import { startRoot } from './root.ts';
import { RandomWalk } from './schedule/policy.ts';
import { RunQueue } from './schedule/run-queue.ts';
import { Scheduler } from './schedule/scheduler.ts';
import { statFields, Stops } from './kernel/stops.ts';
import { Unsupported, World } from './world/world.ts';

if (!isInSandbox()) throw new Error('the tracer changes mounts, so it runs only in a sandbox');
const { argv, seed, channel, folder, visiblePaths, cpu, cpus, holds, timeout, spinLimit } = JSON.parse(
  process.argv[2]!,
) as TracerOptions;

const env = stableEnvironment(process.env);
const inherited = channel === undefined ? [1, 2] : [1, 2, channel];
const log = new StepLog(join(folder, STEPS_FILE));
const queue = new RunQueue();
const world = new World({
  seed,
  cpus,
  queue,
  log,
  folder: isolate(cpu, [...visiblePaths, ...argv, ...Object.values(env)]),
  external: new Set(inherited.filter((fd) => !fstatSync(fd).isFile()).map((fd) => new Descriptor(fd).inode)),
  stops: new Stops(spinLimit),
});
const memoryFolders = new MemoryFolders();

const observers = holds === undefined ? [] : [world.holdThreads(holds, channel !== undefined)];
const end = run();
for (const left of [...world.threads.processes.values()]) world.threads.kill(left);
log.close();
memoryFolders.writeBack();
const summary: TracerSummary = {
  end,
  steps: log.steps,
  hash: log.hash,
  cpus: world.processors.count,
  holds: world.holds?.close(folder),
  virtualMs: world.clock.now / MILLISECOND,
  cpuMs: cpuTime(),
  groups: [...world.threads.groups.keys()],
  environment: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, crc32(value) & 0xffff])),
};
writeFileSync(join(folder, SUMMARY_FILE), `${JSON.stringify(summary, null, 2)}\n`);
process.exit();

function run(): TracerEnd {
  try {
    if (channel === undefined)
      startRoot(world, { argv, env, stdio: ['ignore', 1, 2], group: world.threads.group('the command') });
    else startDriver(channel);
  } catch (error) {
    if (error instanceof Unsupported) return { kind: 'unsupported', reason: `${argv[0]} ${error.message}` };
    return { kind: 'unsupported', reason: `the tracer cannot start on this machine: ${String(error)}` };
  }
  // Every stop of a thread raises SIGCHLD, and Node.js would handle each one.
  const restore = suspendHandler(signals.SIGCHLD);
  const scheduler = new Scheduler(world, queue, new RandomWalk(world.streams));
  scheduler.observers.push(...observers, {
    onStep: ({ thread, tid, syscall }) => log.step(tid, thread.process.group.index, syscall, world.clock.now),
  });
  const end = scheduler.run((timeout ?? Infinity) * MILLISECOND);
  restore();
  return end;
}

function startDriver(ipc: number): void {
  // Wait until the harness has sent the plan. Otherwise virtual time would pass while the driver waits for the plan.
  while (!new Descriptor(ipc).isReady(POLLIN, -1));
  world.control = controlOf(world, memoryFolders);
  startRoot(world, {
    argv,
    env: { ...env, NODE_CHANNEL_FD: '3', NODE_CHANNEL_SERIALIZATION_MODE: 'advanced' },
    stdio: ['ignore', 1, 2, ipc],
    group: world.threads.group('the harness', true),
  });
}

/** Returns the user and system time of this process and its collected descendants, in ms. */
function cpuTime(): number {
  return statFields('/proc/self/stat')
    .slice(11, 15)
    .reduce((sum, ticks) => sum + Number(ticks) * 10, 0);
}
