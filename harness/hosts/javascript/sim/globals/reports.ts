/** Makes `process.report` describe the node instead of Faultline's process, and write to the node's files. */
import fs from 'node:fs';
import os from 'node:os';
import { join } from 'node:path';
import v8 from 'node:v8';
import type { FileCalls } from '../files/calls.ts';
import { wrongType } from '../files/errors.ts';
import { currentNode, runAsHarness } from '../guard.ts';
import { filesInUse, leaveLoad } from '../loading.ts';
import { intercept } from './intercept.ts';

/** No fatal error happens on a node, since its memory is constant. */
const DEFAULTS = {
  directory: '',
  filename: '',
  compact: false,
  excludeNetwork: false,
  excludeEnv: false,
  signal: 'SIGUSR2',
  reportOnFatalError: false,
  reportOnSignal: false,
  reportOnUncaughtException: false,
};

type Section = { readonly [name: string]: unknown };
type Report = { readonly [section: string]: Section };

const { getReport } = process.report;
const reporters = new WeakMap<FileCalls, Reporter>();
let realReport: Report | undefined;

const reporterOf = (files: FileCalls): Reporter =>
  reporters.getOrInsertComputed(files, () => new Reporter(files));

export function replaceReports(): void {
  intercept(process.report, 'getReport', (files, [error]) =>
    reporterOf(files).describe('JavaScript API', 'GetReport', null, error),
  );
  intercept(process.report, 'writeReport', (files, args) => {
    const [file, error] = Object(args[0]) === args[0] ? [undefined, args[0]] : args;
    if (file !== undefined && typeof file !== 'string') wrongType('file', 'of type string', file);
    return reporterOf(files).write('JavaScript API', 'API', error, file);
  });

  for (const name of Object.keys(DEFAULTS) as (keyof typeof DEFAULTS)[]) {
    const real = Object.getOwnPropertyDescriptor(process.report, name)!;
    Object.defineProperty(process.report, name, {
      get(): unknown {
        const files = filesInUse();
        return files === undefined ? real.get!.call(this) : reporterOf(files).settings[name];
      },
      set(value: unknown) {
        const files = filesInUse();
        if (files === undefined) real.set!.call(this, value);
        else reporterOf(files).set(name, value);
      },
    });
  }
}

/** Call before an uncaught exception ends a node. */
export function reportUncaught(files: FileCalls | undefined, error: unknown): void {
  const reporter = files && reporters.get(files);
  if (reporter?.settings.reportOnUncaughtException) reporter.write('Exception', 'Exception', Object(error));
}

class Reporter {
  readonly settings = { ...DEFAULTS };
  readonly #files: FileCalls;
  #count = 0;
  readonly #onSignal = (signal: string): void => void this.write(signal, 'Signal');

  constructor(files: FileCalls) {
    this.#files = files;
  }

  set(name: keyof typeof DEFAULTS, value: unknown): void {
    const { settings } = this;
    if (typeof value !== typeof DEFAULTS[name]) wrongType(name, `of type ${typeof DEFAULTS[name]}`, value);
    process.off(settings.signal, this.#onSignal);
    Object.assign(settings, { [name]: value });
    if (settings.reportOnSignal) process.on(settings.signal, this.#onSignal);
  }

  /** Returns the name of the file. As in Node.js, a failure is only printed. */
  write(event: string, trigger: string, error?: unknown, given?: string): string {
    const { directory, filename, compact } = this.settings;
    const { user } = this.#files;
    const name = given || filename || this.#nextName();
    const text = `${JSON.stringify(this.describe(event, trigger, name, error), null, compact ? 0 : 2)}\n`;
    if (name === 'stdout' || name === 'stderr') return (user.print(text), name);

    try {
      fs.writeFileSync(directory === '' ? name : join(directory, name), text);
    } catch (failure) {
      const { errno = 0 } = failure as NodeJS.ErrnoException;
      user.print(`\nFailed to open Node.js report file: ${name} (errno: ${-errno})\n`);
      return '';
    }
    user.print(`\nWriting Node.js report to file: ${name}\nNode.js report completed\n`);
    return name;
  }

  /**
   * Facts about the machine and the Node.js binary, such as versions, are copied from a report of the real process. The lists of native
   * frames, handles and threads are empty, because a node has none.
   */
  describe(
    event: string,
    trigger: string,
    filename: string | null,
    error: unknown = syntheticError(),
  ): object {
    if (Object(error) !== error) wrongType('err', 'of type object', error);
    const { header, javascriptHeap, resourceUsage, uvthreadResourceUsage, ...others } = sampleReport();
    const { excludeEnv, excludeNetwork } = this.settings;
    const own = ownProcess();
    const date = this.#files.user.date();
    const heap = v8.getHeapStatistics();
    const [message, ...stack] = String((error as Error).stack ?? 'No stack.').split(/\n\s*/);
    const properties = Object.entries(error as object).map(([name, value]) => [name, String(value)]);

    const report = {
      header: {
        ...header,
        event,
        trigger,
        filename,
        dumpEventTime: new Date(date).toISOString().replace(/\.\d+/, ''),
        dumpEventTimeStamp: String(Math.floor(date)),
        processId: own.pid,
        threadId: 0,
        cwd: this.#files.cwd,
        commandLine: [own.argv0, ...own.execArgv, ...own.argv.slice(1)],
        cpus: os.cpus().map(({ model, speed, times }) => ({ model, speed, ...times })),
        networkInterfaces: excludeNetwork ? undefined : interfaces(),
        host: os.hostname(),
      },
      javascriptHeap: {
        ...zeroed(javascriptHeap!),
        totalMemory: heap.total_heap_size,
        usedMemory: heap.used_heap_size,
        availableMemory: heap.total_available_size,
        memoryLimit: heap.heap_size_limit,
      },
      resourceUsage: {
        ...zeroed(resourceUsage!),
        free_memory: os.freemem(),
        total_memory: os.totalmem(),
        available_memory: process.availableMemory(),
        rss: process.memoryUsage.rss(),
      },
      uvthreadResourceUsage: uvthreadResourceUsage && zeroed(uvthreadResourceUsage),
      ...others,
      javascriptStack: { message, stack, errorProperties: Object.fromEntries(properties) },
      nativeStack: [],
      libuv: [],
      workers: [],
      environmentVariables: excludeEnv ? undefined : variablesOf(own),
    };
    return JSON.parse(JSON.stringify(report)) as object;
  }

  #nextName(): string {
    const date = new Date(this.#files.user.date());
    const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000).toISOString();
    const stamp = local.slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '.');
    return `report.${stamp}.${ownProcess().pid}.0.${String(++this.#count).padStart(3, '0')}.json`;
  }
}

const ownProcess = (): NodeJS.Process =>
  (currentNode()?.realm.process as NodeJS.Process | undefined) ?? process;

/** A plain read of each variable would count as one by the program (`environment.ts`). */
const variablesOf = ({ env }: NodeJS.Process): object =>
  Object.fromEntries(
    Object.entries(Object.getOwnPropertyDescriptors(env)).map(([name, { value }]) => [name, value]),
  );

const syntheticError = (): Error =>
  Object.assign(new Error('JavaScript Callstack'), { code: 'ERR_SYNTHETIC' });

const interfaces = (): object[] =>
  Object.entries(os.networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ cidr: _, ...address }) => ({ name, ...address })),
  );

const zeroed = (section: Section): Section =>
  Object.fromEntries(
    Object.entries(section).map(([name, value]) => [
      name,
      Object(value) === value ? zeroed(value as Section) : 0,
    ]),
  );

/** With the network, Node.js would look up the name of each socket's address. */
function sampleReport(): Report {
  return (realReport ??= runAsHarness(() =>
    leaveLoad(() => {
      const report = process.report as typeof process.report & { excludeNetwork: boolean };
      const { excludeNetwork } = report;
      report.excludeNetwork = true;
      try {
        return getReport() as Report;
      } finally {
        report.excludeNetwork = excludeNetwork;
      }
    }),
  ));
}
