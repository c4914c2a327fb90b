/** Gives a node what Node.js would take from the real process: its arguments, its folders, its terminal and its use of resources. */
import os from 'node:os';
import perfHooks, { type EventLoopUtilization } from 'node:perf_hooks';
import tty from 'node:tty';
import util from 'node:util';
import v8 from 'node:v8';
import workerThreads from 'node:worker_threads';
import { currentNode, type RunningNode } from '../guard.ts';
import { heapLimitOf } from './flags.ts';
import { perNode } from './realm.ts';
import { replace } from './replace.ts';

const MIB = 2 ** 20;
/** The real figures would describe Faultline's process, and differ in each run. */
const MEMORY = {
  rss: 64 * MIB,
  heapTotal: 32 * MIB,
  heapUsed: 16 * MIB,
  external: 2 * MIB,
  arrayBuffers: MIB,
};
const FREE_BYTES = 1024 * MIB;
const HEAP_LIMIT_MIB = (FREE_BYTES + MEMORY.heapUsed) / MIB;
/** Code that divides by the sum of a processor's times must not get `NaN`. */
const IDLE_MS_AT_START = 1000;
const IS_WINDOWS = process.platform === 'win32';

const processOf = ({ realm }: RunningNode): NodeJS.Process => realm.process as NodeJS.Process;
const zeroed = (counters: object): object =>
  Object.fromEntries(Object.keys(counters).map((name) => [name, 0]));
const environmentDataOf = perNode(() => new Map<unknown, unknown>());
const priorityOf = perNode(() => ({ value: 0 }));

export function replaceSurroundings(): void {
  replace(util, 'parseArgs', (node, [config = {}], original) =>
    typeof config === 'object'
      ? original([{ ...config, args: config?.args ?? processOf(node).argv.slice(2) }])
      : original(),
  );
  replace(
    os,
    'homedir',
    (node) => processOf(node).env[IS_WINDOWS ? 'USERPROFILE' : 'HOME'] ?? os.userInfo().homedir,
  );
  replace(os, 'tmpdir', (node, _, original) => {
    const { env } = processOf(node);
    const folder = IS_WINDOWS
      ? env['TEMP'] || env['TMP']
      : env['TMPDIR'] || env['TMP'] || env['TEMP'] || '/tmp';
    return folder?.replace(IS_WINDOWS ? /(?<=[^:])\\$/ : /(?<=.)\/$/, '') ?? original();
  });

  replace(
    workerThreads,
    'setEnvironmentData',
    (node, [key, value]) => void environmentDataOf(node).set(key, value),
  );
  replace(workerThreads, 'getEnvironmentData', (node, [key]) => environmentDataOf(node).get(key));
  replace(os, 'setPriority', (node, args) => void (priorityOf(node).value = args.at(-1)));
  replace(os, 'getPriority', (node) => priorityOf(node).value);

  replaceResourceUse();
  replaceTerminal();
}

/** No virtual time passes while a node computes, so it has used no processor. */
function replaceResourceUse(): void {
  replace(process.memoryUsage, 'rss', () => MEMORY.rss);
  replace(process, 'memoryUsage', () => ({ ...MEMORY }));
  replace(process, 'availableMemory', () => FREE_BYTES);
  replace(os, 'freemem', () => Math.min(FREE_BYTES, os.totalmem()));
  for (const name of ['cpuUsage', 'threadCpuUsage', 'resourceUsage'])
    replace(process, name, (_, __, original) => zeroed(original([]) as object));
  replace(v8, 'getHeapStatistics', (node, _, original) => {
    const limit = (heapLimitOf(node) ?? HEAP_LIMIT_MIB) * MIB;
    return {
      ...zeroed(original() as object),
      total_heap_size: MEMORY.heapTotal,
      total_physical_size: MEMORY.heapTotal,
      used_heap_size: MEMORY.heapUsed,
      external_memory: MEMORY.external,
      total_available_size: limit - MEMORY.heapUsed,
      heap_size_limit: limit,
    };
  });
  replace(v8, 'getHeapSpaceStatistics', (_, __, original) =>
    (original() as v8.HeapSpaceInfo[]).map((space) => ({ ...zeroed(space), space_name: space.space_name })),
  );
  replace(v8, 'getHeapCodeStatistics', (_, __, original) => zeroed(original() as object));
  replace(v8, 'getCppHeapStatistics', (_, [level = 'detailed'], original) => ({
    ...zeroed(original() as object),
    space_statistics: [],
    type_names: [],
    detail_level: level,
  }));
  replace(os, 'loadavg', () => [0, 0, 0]);
  replace(os, 'cpus', (node, _, original) =>
    (original() as os.CpuInfo[]).map(({ model, times }) => ({
      model,
      speed: 0,
      times: { ...zeroed(times), idle: IDLE_MS_AT_START + Math.floor(node.uptime()) },
    })),
  );
  for (const name of ['getActiveResourcesInfo', '_getActiveHandles', '_getActiveRequests'])
    replace(process, name, () => []);
  replace(perfHooks, 'monitorEventLoopDelay', (_, [options]) => punctualHistogram(options?.resolution ?? 10));
  for (const owner of [performance, perfHooks])
    replace(owner, 'eventLoopUtilization', (node, [later, earlier]) =>
      idleUtilization(node.uptime(), later, earlier),
    );
}

/** Code takes no time, so the event loop is idle throughout. With arguments, this is the time since one reading, or between two. */
function idleUtilization(
  uptime: number,
  one?: EventLoopUtilization,
  earlier?: EventLoopUtilization,
): EventLoopUtilization {
  const idle = earlier === undefined ? uptime - (one?.idle ?? 0) : one!.idle - earlier.idle;
  return { idle, active: 0, utilization: 0 };
}

/** Every sample of the event loop comes on time, after `resolution` ms. Load shedders take a histogram without samples for an overload. */
function punctualHistogram(resolution: number): object {
  const histogram = perfHooks.createHistogram();
  const clear = histogram.reset.bind(histogram);
  let isEnabled = false;
  const sample = (): void => void (isEnabled && histogram.record(resolution * 1e6));
  const switchTo = (isOn: boolean) => (): boolean => {
    if (isEnabled === isOn) return false;
    isEnabled = isOn;
    sample();
    return true;
  };
  return Object.assign(histogram, {
    enable: switchTo(true),
    disable: switchTo(false),
    reset: () => (clear(), sample()),
    [Symbol.dispose]: switchTo(false),
  });
}

/** A node's output goes to its log, also if Faultline's goes to a terminal. */
function replaceTerminal(): void {
  replace(tty, 'isatty', () => false);
  replace(process, '_rawDebug', (node, args) => node.print(`${util.format(...args)}\n`));
  replace(process, 'openStdin', (node) => processOf(node).stdin.resume());
  for (const stream of [process.stdout, process.stderr].filter(({ isTTY }) => isTTY))
    Object.defineProperty(stream, 'isTTY', {
      configurable: true,
      get: () => currentNode() === undefined || undefined,
    });
}
