/** Estimates the disk space and memory that a long run needs, so that the user learns of a shortage in advance. */
import { existsSync, statfsSync } from 'node:fs';
import { totalmem } from 'node:os';
import { dirname, resolve } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { traitsOfCheck } from '../../checkers/catalogue.ts';
import { SEGMENTED_MODELS } from '../../checkers/linearizable/long/supported.ts';
import { LONG_HISTORY_BYTES } from '../../history/long.ts';
import { workloadOf } from '../../workloads/index.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import { runsPrograms, type Plan } from '../plan/index.ts';
import { freeRawSpace } from '../store/raw-folders.ts';
import { rawDiskRemedy } from '../store/storage-error.ts';
import { formatWithCommas } from '../../platform/text/text.ts';
import { experimentOf } from '../plan/experiment-kind.ts';

/** The machine's resources, in bytes. */
export interface AvailableResources {
  /** For the results, and for a run in progress. */
  readonly disk: number;
  readonly rawDisk?: number;
  readonly memory: number;
  /** The heap limit of this process. */
  readonly heap: number;
}

export interface ResourceNeeds {
  readonly operations: number;
  /** The disk space that the run needs, in bytes. */
  readonly disk: number;
  readonly memory: number;
  /** False if the history must be held in memory to be checked. */
  readonly bounded: boolean;
  readonly fits: boolean;
  /** The estimate as lines for display. */
  readonly lines: readonly string[];
}

/** Bytes per operation, measured with `kv`: in a plain history, in a compressed one, and in a check of the whole. */
const PLAIN_BYTES_PER_OPERATION = 208;
const COMPRESSED_BYTES_PER_OPERATION = 40;
const MEMORY_BYTES_PER_OPERATION = 400;
/** Bytes per operation during shrinking, which keeps the ops of the failing run and of one candidate as objects. */
const SHRINK_BYTES_PER_OPERATION = 800;
/** The approximate fraction of a check's memory that is on the JavaScript heap. */
const HEAP_SHARE = 0.5;
const SEGMENTED_CHECK_MEMORY_BYTES = 2 ** 30;
/** Operations per second that are assumed for `rate: max`. */
const ASSUMED_OPS_PER_SECOND = 10_000;

/**
 * Estimates the resources that a long run needs, without loading any user module. Returns undefined for a run that is
 * not long.
 */
export function estimateNeeds(
  plan: Plan,
  available: (plan: Plan) => AvailableResources,
): ResourceNeeds | undefined {
  const { workload, time, checks } = plan;
  if (!experimentOf(plan).isTimed) return undefined;

  const rate = workload.rate === Infinity ? ASSUMED_OPS_PER_SECOND : workload.rate;
  const operations = workload.operations?.length ?? Math.round((rate * time) / 1000);
  if (operations * PLAIN_BYTES_PER_OPERATION <= LONG_HISTORY_BYTES) return undefined;
  const model = isSystemPath(workload.name) && !workload.own ? undefined : workloadOf(workload).model;
  const isSegmented = model !== undefined && SEGMENTED_MODELS.includes(model.name);
  const holding = checks.filter(
    (name) => !traitsOfCheck(name).isStreaming && !(name === 'linearizable' && isSegmented),
  );
  const bounded = holding.length === 0;
  // The uncompressed history stays on disk until its compressed copy is complete.
  const disk = 2 * LONG_HISTORY_BYTES + operations * COMPRESSED_BYTES_PER_OPERATION;
  const memory = bounded ? SEGMENTED_CHECK_MEMORY_BYTES : operations * MEMORY_BYTES_PER_OPERATION;
  const warnings = resourceWarnings({ disk, memory, bounded }, available(plan));
  const amount =
    workload.rate === Infinity
      ? `${formatWithCommas(operations)} operations if the system serves ${formatWithCommas(rate)} per second`
      : `up to ${formatWithCommas(operations)} operations`;
  const lines = [
    `a long run: ${amount}, and a history of about ${formatBytes(operations * COMPRESSED_BYTES_PER_OPERATION)} (compressed)`,
    bounded
      ? 'the history is checked in segments, in bounded memory'
      : `the check ${holding.join(' and ')} of workload ${workload.name} holds the whole history, in about ${formatBytes(memory)} of memory`,
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
  return { operations, disk, memory, bounded, fits: warnings.length === 0, lines };
}

function resourceWarnings(
  needs: Pick<ResourceNeeds, 'disk' | 'memory' | 'bounded'>,
  available: AvailableResources,
): string[] {
  const warnings: string[] = [];
  if (needs.disk > available.disk) {
    warnings.push(
      `the history will not fit on the disk, which has ${formatBytes(available.disk)} free; lower time or workload.rate, or choose another disk with --out`,
    );
  }
  if (needs.disk > (available.rawDisk ?? Infinity))
    warnings.push(
      `the history will not fit on the disk on which a run is recorded, which has ${formatBytes(available.rawDisk!)} free; lower time or workload.rate, or ${rawDiskRemedy()}`,
    );
  if (needs.bounded) return warnings;
  if (needs.memory > available.memory) {
    warnings.push(
      `the check will not fit in this machine's ${formatBytes(available.memory)} of memory, so the run would end without a verdict; lower time or workload.rate, and use --repeat for several shorter runs`,
    );
  } else if (needs.memory * HEAP_SHARE > available.heap) {
    warnings.push(
      `the check will not fit in Node's heap of ${formatBytes(available.heap)}; set NODE_OPTIONS=--max-old-space-size=${Math.ceil(needs.memory / 2 ** 20)}`,
    );
  }
  return warnings;
}

/** Returns why a recorded run cannot be shrunk in a heap of this size, or undefined if it can. */
export function tooLongToShrink(
  operations: number,
  heap = getHeapStatistics().heap_size_limit,
): string | undefined {
  const needed = operations * SHRINK_BYTES_PER_OPERATION;
  if (needed <= heap) return undefined;
  return `shrinking holds the run's ${formatWithCommas(operations)} operations in about ${formatBytes(needed)} of memory, but Node's heap has ${formatBytes(heap)}; set NODE_OPTIONS=--max-old-space-size=${Math.ceil(needed / 2 ** 20)}, or find a shorter failing run with faultline explore`;
}

/** Returns the disk space and memory available to a run under the folder `resultsFolder`, which need not exist yet. */
export function availableResourcesAt(
  resultsFolder: string,
): (plan: Pick<Plan, 'host'>) => AvailableResources {
  return ({ host }) => {
    let folder = resolve(resultsFolder);
    while (!existsSync(folder)) folder = dirname(folder);
    const { bavail, bsize } = statfsSync(folder);
    return {
      disk: bavail * bsize,
      rawDisk: freeRawSpace({ hasOtherUsers: runsPrograms(host) }),
      memory: Math.min(totalmem(), process.constrainedMemory() || Infinity),
      heap: getHeapStatistics().heap_size_limit,
    };
  };
}

function formatBytes(bytes: number): string {
  return bytes < 2 ** 30 ? `${Math.round(bytes / 2 ** 20)} MB` : `${(bytes / 2 ** 30).toFixed(1)} GB`;
}
