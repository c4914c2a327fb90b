/** Runs one instance of a test binary to its end, in a worker thread. */
import { parse, relative, sep } from 'node:path';
import { OutputBuffer } from '../output-buffer.ts';
import { fileCalls, type WasiCalls } from './file-calls.ts';
import { FileSystem } from './file-system.ts';
import { GuestMemory } from './guest-memory.ts';
import { HostSchedule, type ScheduleOptions } from './host-schedule.ts';

export interface InstanceTask extends ScheduleOptions {
  readonly module: WebAssembly.Module;
  readonly args: readonly string[];
  readonly env: { readonly [name: string]: string | undefined };
  /** The working directory. */
  readonly folder: string;
  /** Whether the scheduler slows RPCs down under load. */
  readonly throttles: boolean;
}

/** What one write added to the output. */
export interface PrintedText {
  readonly step: number;
  /** In ns. */
  readonly time: number;
  readonly text: string;
}

export interface InstanceResult {
  readonly exitCode: number;
  readonly output: string;
  readonly virtualNs: number;
  readonly scheduleHash: number;
  /** Both are empty unless the task has `recordsTimes`. */
  readonly stepTimes: readonly number[];
  readonly printed: readonly PrintedText[];
  /** The output of an Antithesis SDK. */
  readonly assertions: string;
  /** The files that the test wrote. Empty if the exit code is 0. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

const ENOSYS = 52;
const SDK_OUTPUT = '/tmp/assertions.jsonl';

class ProcessExit extends Error {
  readonly code: number;

  constructor(code: number) {
    super('exit');
    this.code = code;
  }
}

export default function runInstance(task: InstanceTask): InstanceResult {
  const { module, args, env, folder, throttles, steps } = task;
  const { root } = parse(folder);
  const files = new FileSystem(root);
  const output = new OutputBuffer();
  const memory = new GuestMemory(() => instance.exports['memory'] as WebAssembly.Memory);
  const schedule = new HostSchedule(task);
  const random = (length: number): Buffer => schedule.random(length);
  const variables = {
    ...env,
    PWD: `/${relative(root, folder).replaceAll(sep, '/')}`,
    TMPDIR: '/tmp',
    ANTITHESIS_SDK_LOCAL_OUTPUT: SDK_OUTPUT,
  };
  const printed = [] as PrintedText[];
  const decoder = new TextDecoder();
  const print = (bytes: Uint8Array): void => {
    output.append(bytes);
    if (task.recordsTimes === true)
      printed.push({ step: steps[0]!, time: schedule.now, text: decoder.decode(bytes, { stream: true }) });
  };

  const calls: WasiCalls = {
    ...fileCalls(memory, files, print),
    ...stringListCalls(memory, 'args', ['test', ...args]),
    ...stringListCalls(
      memory,
      'environ',
      Object.entries(variables).map((pair) => pair.join('=')),
    ),
    random_get: (address: number, length: number) => (random(length).copy(memory.bytes(address, length)), 0),
    // Return immediately instead of sleeping, because the scheduler uses virtual time.
    poll_oneoff: (_in: number, _out: number, _count: number, result: number) =>
      memory.storeResult32(result, 0),
    sched_yield: () => 0,
    proc_exit(code: number) {
      throw new ProcessExit(code);
    },
  };
  const wasi = WebAssembly.Module.imports(module).map(({ name }) => [name, calls[name] ?? (() => ENOSYS)]);
  const instance: WebAssembly.Instance = new WebAssembly.Instance(module, {
    wasi_snapshot_preview1: Object.fromEntries(wasi),
    faultline: {
      seed: () => random(8).readBigInt64LE(),
      throttles: () => Number(throttles),
      step: (now: number) => schedule.step(now),
    },
  });

  let exitCode = 0;
  try {
    (instance.exports['_start'] as () => void)();
  } catch (error) {
    if (!(error instanceof ProcessExit)) print(Buffer.from(`fatal error: ${trapText(error)}\n`));
    exitCode = error instanceof ProcessExit ? error.code : 2;
  }
  const written = files.writtenFiles();
  return {
    exitCode,
    assertions: Buffer.from(written.get(SDK_OUTPUT) ?? []).toString(),
    output: output.toString(),
    virtualNs: schedule.now,
    scheduleHash: schedule.hash,
    stepTimes: schedule.stepTimes,
    printed,
    files: exitCode === 0 ? new Map() : written,
  };
}

/** Implements the two functions through which the guest reads its arguments or its environment. */
function stringListCalls(memory: GuestMemory, name: string, texts: readonly string[]): WasiCalls {
  const strings = texts.map((text) => Buffer.from(`${text}\0`));
  return {
    [`${name}_sizes_get`](count: number, size: number) {
      memory.storeResult32(count, strings.length);
      return memory.storeResult32(size, Buffer.concat(strings).length);
    },
    [`${name}_get`](pointers: number, buffer: number) {
      let address = buffer;
      for (const [index, string] of strings.entries()) {
        memory.storeResult32(pointers + 4 * index, address >>> 0);
        address += string.copy(memory.bytes(address, string.length));
      }
      return 0;
    },
  };
}

/** Describes an error that the guest caused, and rethrows any other. */
function trapText(error: unknown): string {
  if (error instanceof RangeError && error.message.includes('call stack'))
    return `stack overflow\n${error.stack}`;
  if (error instanceof WebAssembly.RuntimeError) return `${error.message}\n${error.stack}`;
  throw error;
}
